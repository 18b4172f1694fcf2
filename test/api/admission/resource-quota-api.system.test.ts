import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ResourceQuota } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { OpenWatch } from '../../support/https-exchange.ts';
import { type ReadObject, succeeded, TestNamespace } from '../../support/test-namespace.ts';
import { type Amounts, podWith, TestQuota } from '../../support/test-quota.ts';

describe('a resource quota', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    // Status that somebody else has written is counted anew within five minutes.
    cluster = await startCluster({ https: true, patience: '6m' });
  });
  afterAll(() => cluster.close());

  const sized = { requests: { cpu: '350m', memory: '96Mi' }, limits: { cpu: '3', memory: '192Mi' } };
  const scoped = async (namespace: TestNamespace, name: string, scope: string, hard: Amounts) => {
    const quota = await TestQuota.create(cluster, namespace, { name, hard, scopes: [scope] });
    await quota.untilUsed({ pods: '0' });
    return quota;
  };
  const removePod = (namespace: TestNamespace, name: string) =>
    namespace.delete(`pods/${name}`, { gracePeriodSeconds: 0 });

  it('charges a pod to Terminating or NotTerminating by its activeDeadlineSeconds', async () => {
    const namespace = await TestNamespace.create(cluster, 'terminating-scopes');
    const hard = {
      pods: '8',
      'requests.cpu': '3',
      'requests.memory': '768Mi',
      'limits.cpu': '7',
      'limits.memory': '3Gi',
    };
    const terminating = await scoped(namespace, 'batch', 'Terminating', hard);
    const notTerminating = await scoped(namespace, 'servers', 'NotTerminating', hard);
    const none = { pods: '0', 'requests.cpu': '0', 'requests.memory': '0', 'limits.cpu': '0', 'limits.memory': '0' };
    const one = {
      pods: '1',
      'requests.cpu': '350m',
      'requests.memory': '96Mi',
      'limits.cpu': '3',
      'limits.memory': '192Mi',
    };

    await namespace.create('pods', podWith('web', sized.requests, sized.limits));
    await notTerminating.untilUsed(one);
    await terminating.untilUsed(none);
    await removePod(namespace, 'web');
    await notTerminating.untilUsed(none);

    const ending = podWith('report', sized.requests, sized.limits, { activeDeadlineSeconds: 900 });
    await namespace.create('pods', ending);
    await terminating.untilUsed(one);
    await notTerminating.untilUsed(none);
    await removePod(namespace, 'report');
    await terminating.untilUsed(none);
  });

  it('charges a pod to BestEffort only if it has no requests or limits', async () => {
    const namespace = await TestNamespace.create(cluster, 'best-effort-scope');
    const bestEffort = await scoped(namespace, 'spare', 'BestEffort', { pods: '8' });
    const notBestEffort = await scoped(namespace, 'reserved', 'NotBestEffort', { pods: '8' });

    await namespace.create('pods', podWith('crawler'));
    await bestEffort.untilUsed({ pods: '1' });
    await notBestEffort.untilUsed({ pods: '0' });
    await removePod(namespace, 'crawler');
    await bestEffort.untilUsed({ pods: '0' });

    await namespace.create('pods', podWith('database', sized.requests, sized.limits));
    await notBestEffort.untilUsed({ pods: '1' });
    await bestEffort.untilUsed({ pods: '0' });
    await removePod(namespace, 'database');
    await notBestEffort.untilUsed({ pods: '0' });
  });

  it('takes new limits from a PUT without resourceVersion, and is 404 once deleted', async () => {
    const namespace = await TestNamespace.create(cluster, 'update-and-delete');
    const path = 'resourcequotas/budget';
    const quota = { metadata: { name: 'budget' }, spec: { hard: { cpu: '3', memory: '768Mi' } } };
    await namespace.create('resourcequotas', quota);
    expect((await namespace.get(path)).spec.hard).toEqual({ cpu: '3', memory: '768Mi' });
    const hard = { cpu: '7', memory: '3Gi' };
    expect((await namespace.replace(path, { ...quota, spec: { hard } })).spec.hard).toEqual(hard);
    expect((await namespace.get(path)).spec.hard).toEqual(hard);
    await namespace.delete(path);
    expect((await namespace.request('GET', path)).status).toBe(404);
  });

  it('is found across namespaces by a label that survives a patch and selects it for deletion', async () => {
    const namespace = await TestNamespace.create(cluster, 'lifecycle');
    const name = 'research';
    const selector = `labelSelector=team%3D${name}`;
    await namespace.create('resourcequotas', {
      metadata: { name, labels: { team: name } },
      spec: { hard: { cpu: '3', memory: '768Mi' } },
    });
    expect((await namespace.get(`resourcequotas/${name}`)).spec.hard).toEqual({ cpu: '3', memory: '768Mi' });
    const everywhere = await succeeded(cluster.raw.get(`/api/v1/resourcequotas?${selector}`));
    expect(everywhere.items).toHaveLength(1);
    const patched = await namespace.patch(`resourcequotas/${name}`, {
      metadata: { labels: { raised: 'once' } },
      spec: { hard: { memory: '896Mi' } },
    });
    expect(patched).toMatchObject({ metadata: { labels: { raised: 'once' } }, spec: { hard: { memory: '896Mi' } } });
    await namespace.delete(`resourcequotas?${selector}`);
    expect((await namespace.request('GET', `resourcequotas/${name}`)).status).toBe(404);
  });

  it('shows status writes to watchers, and has a wrong status.hard reset from its spec', async () => {
    const namespace = await TestNamespace.create(cluster, 'quota-status');
    const name = 'support';
    const path = `resourcequotas/${name}`;
    const selector = `labelSelector=team%3D${name}`;
    const listVersion = async (): Promise<string> =>
      (await succeeded(cluster.raw.get(`/api/v1/resourcequotas?${selector}`))).metadata.resourceVersion;
    /** Until a watch from there on has shown the quota with such limits in its status. */
    const untilSeen = async (resourceVersion: string, hard: Amounts) => {
      const endpoint = { port: cluster.apiPort ?? 0, certificates: cluster.certificates };
      const query = `watch=true&${selector}&resourceVersion=${resourceVersion}`;
      const watch = await OpenWatch.open(endpoint, `${namespace.path('resourcequotas')}?${query}`);
      for await (const { object } of watch.all()) {
        if (JSON.stringify(object.status?.hard) === JSON.stringify(hard)) break;
      }
      watch.close();
    };
    const replaceStatus = async (hard: Amounts): Promise<ReadObject> => {
      for (;;) {
        const current = await namespace.get(path);
        const answer = await namespace.request('PUT', `${path}/status`, { ...current, status: { hard } });
        if (answer.status !== 409) return succeeded(Promise.resolve(answer));
      }
    };

    const before = await listVersion();
    const small = { cpu: '350m', memory: '768Mi' };
    const metadata = { name, labels: { team: name } };
    await namespace.create('resourcequotas', { metadata, spec: { hard: small } });
    expect((await namespace.get(path)).spec.hard).toEqual(small);
    await replaceStatus(small);
    await untilSeen(before, small);

    const beforePatch = await listVersion();
    const grown = { cpu: '3', memory: '3Gi' };
    expect((await namespace.patch(path, { spec: { hard: grown } })).spec.hard).toEqual(grown);
    await namespace.patch(`${path}/status`, { status: { hard: grown } });
    await untilSeen(beforePatch, grown);
    expect((await namespace.get(`${path}/status`)).status.hard).toEqual(grown);

    const beforeRepatch = await listVersion();
    const wrong = { cpu: '7', memory: '9Gi' };
    const repatched = await namespace.patch(`${path}/status`, { status: { hard: wrong } });
    expect(repatched).toMatchObject({ spec: { hard: grown }, status: { hard: wrong } });
    await untilSeen(beforeRepatch, wrong);
    const key = { namespace: namespace.name, name };
    const reset = await cluster.waitFor(ResourceQuota, key, (quota) => quota?.status?.hard?.cpu === '3');
    expect(reset).toMatchObject({ spec: { hard: grown }, status: { hard: grown } });
  });
});
