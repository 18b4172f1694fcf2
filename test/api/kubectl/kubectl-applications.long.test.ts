/** @needs kubectl */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import type { HttpsCluster } from '../../support/https-cluster.ts';
import { KubectlSession } from './kubectl-session.ts';
import { library, replicationController } from './manifests.ts';
import { runningCluster, untilEndpoints } from './running-cluster.ts';

const mailer = replicationController('mailer', 'registry.test/mailer:4', { name: 'mail' }, 2);

describe('applications under kubectl', () => {
  let cluster: HttpsCluster;
  beforeAll(async () => {
    cluster = await runningCluster();
  });
  afterAll(() => cluster.stop());

  const withKubectl = (name: string, test: (kubectl: KubectlSession) => Promise<void>) => () =>
    KubectlSession.forEach(cluster, name, test);
  const untilNoPods = ({ namespace }: KubectlSession) =>
    cluster.cluster.waitForAll(Pod, (pods) => pods.every((pod) => pod.metadata.namespace !== namespace));

  /** Checks the number, state and image of the pods through Go templates. */
  const expectMailers = async (kubectl: KubectlSession, replicas: number) => {
    await kubectl.readyPods('name', 'mail', replicas);
    const template = (text: string, ...what: string[]) =>
      kubectl.ok(['get', ...what, '-o', 'template', `--template=${text}`]);
    const names = (await template('{{range.items}}{{.metadata.name}} {{end}}', 'pods', '-l', 'name=mail')).split(' ');
    expect(names.filter((name) => name !== '')).toHaveLength(replicas);
    for (const name of names.filter((one) => one !== '')) {
      const running = '{{range .status.containerStatuses}}{{if .state.running}}{{.name}}{{end}}{{end}}';
      const image = '{{(index .spec.containers 0).image}}';
      expect(await template(running, 'pods', name)).toBe('mailer');
      expect(await template(image, 'pods', name)).toBe('registry.test/mailer:4');
    }
  };
  const deleteAtOnce = (kubectl: KubectlSession, manifest: string) =>
    kubectl.ok(['delete', '--grace-period=0', '--force', '-f', '-'], manifest);

  it(
    'a forced delete of a ReplicationController leaves none of its running pods',
    withKubectl('mail', async (kubectl) => {
      await kubectl.ok(['create', '-f', '-'], mailer);
      await expectMailers(kubectl, 2);
      await deleteAtOnce(kubectl, mailer);
      await untilNoPods(kubectl);
      expect(await kubectl.ok(['get', 'rc,svc', '-l', 'name=mail', '--no-headers'])).toBe('');
    }),
  );

  it(
    'the running pods follow kubectl scale down and up',
    withKubectl('mail-scale', async (kubectl) => {
      await kubectl.ok(['create', '-f', '-'], mailer);
      await expectMailers(kubectl, 2);
      for (const replicas of [1, 2]) {
        await kubectl.ok(['scale', 'rc', 'mailer', `--replicas=${replicas}`, '--timeout=5m']);
        await expectMailers(kubectl, replicas);
      }
      await deleteAtOnce(kubectl, mailer);
    }),
  );

  it(
    'three Deployments get ready pods and endpoints, and go with their manifests',
    withKubectl('library', async (kubectl) => {
      for (const manifest of library) await kubectl.ok(['create', '-f', '-'], manifest);
      await kubectl.readyPods('of', 'search', 3);
      await kubectl.readyPods('of', 'loans', 1);
      await kubectl.readyPods('of', 'covers', 2);
      for (const service of ['search', 'loans', 'covers']) {
        await untilEndpoints(cluster.cluster, kubectl.namespace, service);
      }
      for (const manifest of library) await deleteAtOnce(kubectl, manifest);
      await untilNoPods(kubectl);
      expect((await kubectl.json('deployments,services')).items).toEqual([]);
    }),
  );

  it(
    'logs obeys --tail, --limit-bytes, --timestamps and --since',
    withKubectl('logs', async (kubectl) => {
      const line = 'delivered 1 message';
      const script = ['log-every=100ms', `log=${line}`].map((setting) => `simulation.orrery.dev/courier.${setting}`);
      const annotations = script.flatMap((setting) => ['--annotations', setting]);
      await kubectl.ok(['run', 'courier', '--image=registry.test/courier:1', '--restart=Never', ...annotations]);
      await cluster.cluster.waitFor(
        Pod,
        { namespace: kubectl.namespace, name: 'courier' },
        (pod) => pod?.status.phase === 'Running',
      );
      const logs = (...options: string[]) => kubectl.ok(['logs', 'courier', 'courier', ...options]);
      const linesOf = (text: string) => text.trimEnd().split('\n');
      // Follows the log until enough of it is older than what `--since` asks for below.
      const following = kubectl.start(['logs', '-f', 'courier']);
      let seen = '';
      for await (const chunk of following.stdout ?? []) {
        seen += String(chunk);
        if (linesOf(seen).length >= 30) break;
      }
      following.kill();

      expect(linesOf(await logs())).toContain(line);
      expect(linesOf(await logs('--tail=1'))).toEqual([line]);
      expect(await logs('--limit-bytes=1')).toHaveLength(1);
      const [stamped = '', ...others] = linesOf(await logs('--tail=1', '--timestamps'));
      expect(others).toEqual([]);
      const [timestamp = ''] = stamped.split(' ');
      expect(timestamp).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/);
      const recent = linesOf(await logs('--since=1s')).length;
      const all = linesOf(await logs('--since=24h')).length;
      expect(recent).toBeLessThan(all);
    }),
  );
});
