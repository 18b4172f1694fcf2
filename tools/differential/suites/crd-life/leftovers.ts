import { patchTypes } from '../../run/api-connection.ts';
import type { Session } from '../../run/session.ts';
import { freeObject, TestCrd, versionOf } from '../custom-resources/test-crd.ts';

/** What an upgrade leaves behind: manifests in old versions, and a CRD whose deletion waits. */
export async function checkLeftovers(session: Session): Promise<void> {
  const path = `/apis/apps/v1/namespaces/${session.namespace}/deployments`;
  const labels = { app: 'a' };
  const spec = {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'a', image: 'a' }] } },
  };
  await session.prepare({ method: 'POST', path, body: { metadata: { name: 'a', labels }, spec } });
  for (const [replicas, apiVersion] of ['apps/v1beta1', 'apps/v1beta2', 'extensions/v1beta1'].entries())
    await session.check(`patch as ${apiVersion}`, {
      method: 'PATCH',
      path: `${path}/a`,
      contentType: patchTypes.merge,
      body: { apiVersion, spec: { replicas } },
    });

  const crd = new TestCrd(session);
  await crd.install([versionOf(freeObject)]);
  await session.prepare({
    method: 'POST',
    path: crd.path(),
    body: crd.object('a', { metadata: { finalizers: ['example.com/wait'] } }),
  });
  await session.prepare({ method: 'DELETE', path: crd.crdPath });
  const discovery = { path: `/apis/${crd.group}/v1` };
  await session.until(discovery, ({ code, text }) => code === 200 && !text.includes('"create"'));
  await session.check('discovery of a terminating CRD', discovery);
}
