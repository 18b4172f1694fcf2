import { expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { SeededRandom } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';
import { share } from '../../../tools/test/variations.ts';
import { closingAfterEach } from '../../support/closing-after-each.ts';
import { execInPod } from '../../support/exec-in-pod.ts';

const sh = (script: string) => ({ command: ['sh', '-ec', script] });
const volumeMounts = [{ name: 'data', mountPath: '/data' }];

/** Each keeps state that its status does not show. */
const pods = {
  plain: {},
  sleeper: { main: sh('sleep 360; echo done'), restartPolicy: 'Never' },
  counter: { main: sh('while true; do printf x >> /data/n; echo "$(cat /data/n)"; sleep 50; done') },
  prepared: {
    init: sh('until nc -z plain 80; do sleep 1; done; echo ok >> /data/a'),
    main: sh('cat /data/a; nc -z plain 80; sleep 1d'),
  },
  crashing: { main: sh('sleep 70; exit 1') },
  timed: { annotations: { 'simulation.orrery.dev/main.exit-after': '5m' } },
  probed: {
    main: {
      readinessProbe: {
        exec: sh('printf x >> /tmp/n; test "$(cat /tmp/n)" != xxxxx'),
        periodSeconds: 70,
        failureThreshold: 1,
      },
    },
  },
};

/** What a test may do between a snapshot and its restore. */
const detours: Record<string, (cluster: TestCluster) => Promise<unknown>> = {
  'a short advance': (cluster) => cluster.clock.advance('4m'),
  'a long advance': (cluster) => cluster.clock.advance('20m'),
  'a stopped kubelet': async (cluster) => {
    await cluster.stop('kubelet-node-2');
    await cluster.clock.advance('7m');
    await cluster.start('kubelet-node-2');
  },
  'a crashed runtime': async (cluster) => {
    await cluster.crash('container-runtime-node-1');
    await cluster.start('container-runtime-node-1');
    await cluster.clock.advance('20s');
  },
  'deleted pods': async (cluster) => {
    for (const name of Object.keys(pods)) await cluster.settle(cluster.api.delete(Pod, { namespace: 'default', name }));
  },
};

export function restoresAsForks(seeds: readonly number[]): void {
  const closing = closingAfterEach();
  it.each(seeds)(
    'a restore ends as a fork of its snapshot does, with seed %d [long]',
    async (seed) => {
      const random = new SeededRandom(seed);
      const cluster = await closing(startCluster({ nodes: 2, seed, skipIdle: true }));
      await cluster.apply({
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: 'plain' },
        spec: { selector: { name: 'plain' }, ports: [{ port: 80 }] },
      });
      for (const [name, shape] of Object.entries(pods)) await cluster.apply(podOf(name, shape));
      // Between the moments at which something happens in a pod.
      await cluster.clock.advance(`${15 + 10 * random.integer(14)}s`);
      const snapshot = await cluster.snapshot();
      const fork = await closing(startCluster({ from: snapshot, skipIdle: true }));
      const expected = await futureOf(fork);
      expect(expected[0]).toMatchObject({ sleeper: { phase: 'Running' }, prepared: { restartCount: 0, log: 'ok\n' } });
      expect(expected.at(-1)).toMatchObject({
        sleeper: { phase: 'Succeeded', restartCount: 0 },
        plain: { restartCount: 0 },
      });
      for (const [detour, take] of share(Object.entries(detours), 2)) {
        await take(cluster);
        await cluster.restore(snapshot);
        expect({ detour, future: await futureOf(cluster) }).toEqual({ detour, future: expected });
        await cluster.restore(snapshot);
      }
    },
    600_000,
  );

  it('a restore and a fork have the files that execs wrote before the snapshot, and no later ones [long]', async () => {
    const cluster = await closing(startCluster({ https: true }));
    const waiter = sh('until test -f /data/go; do sleep 10; done; sleep 300');
    await cluster.apply(podOf('plain', {}));
    await cluster.apply(podOf('waiter', { main: waiter, restartPolicy: 'Never' }));
    await cluster.clock.advance('100s');
    const run = async (on: TestCluster, script: string, pod = 'plain') =>
      (await execInPod(on, pod, 'main', ['sh', '-c', script])).output;
    const empty = await cluster.snapshot();
    await run(cluster, 'echo one > /etc/a; echo two > /data/b; touch /data/gone; rm /data/gone');
    await run(cluster, 'touch /data/go', 'waiter');
    await cluster.clock.advance('100s');
    const filled = await cluster.snapshot();
    const expectFilled = async (on: TestCluster) => {
      const phase = async () =>
        (await on.settle(on.api.get(Pod, { namespace: 'default', name: 'waiter' })))?.status.phase;
      await on.clock.advance('170s');
      expect(await run(on, 'cat /etc/a /data/b; ls /data')).toBe('one\ntwo\nb\n');
      expect(await phase()).toBe('Running');
      await on.clock.advance('60s');
      expect(await phase()).toBe('Succeeded');
    };
    await run(cluster, 'echo later >> /etc/a; touch /data/c');
    await cluster.restore(filled);
    const again = await cluster.snapshot();
    await expectFilled(cluster);
    await cluster.restore(empty);
    await cluster.clock.advance('2m');
    expect(await run(cluster, 'ls /data')).toBe('');
    await cluster.restore(filled);
    await expectFilled(cluster);
    await expectFilled(await closing(startCluster({ from: again, https: true })));
  });
}

function podOf(name: string, { main, init, restartPolicy, annotations }: Record<string, unknown>) {
  const container = (containerName: string, fields: unknown) => ({
    name: containerName,
    image: 'docker.io/app',
    volumeMounts,
    ...Object(fields),
  });
  const spec = {
    restartPolicy,
    volumes: [{ name: 'data', emptyDir: {} }],
    initContainers: init ? [container('init', init)] : [],
    containers: [container('main', main)],
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { name }, annotations }, spec };
}

async function futureOf(cluster: TestCluster): Promise<object[]> {
  const states: object[] = [];
  for (let round = 0; round < 4; round++) {
    await cluster.clock.advance('100s');
    const state: Record<string, object> = {};
    for (const {
      metadata: { name },
      status,
    } of (await cluster.settle(cluster.api.list(Pod))).items) {
      const { restartCount, ready } = status.containerStatuses?.[0] ?? {};
      state[name] = {
        phase: status.phase,
        restartCount,
        ready,
        log: await cluster.logs({ namespace: 'default', name }),
      };
    }
    states.push(state);
  }
  return states;
}
