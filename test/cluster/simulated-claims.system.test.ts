import { afterEach, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const opened: TestCluster[] = [];
afterEach(() => Promise.all(opened.splice(0).map((cluster) => cluster.close())));

/** Runs a script in a pod with the claim, and returns its log after a few seconds. */
async function run(cluster: TestCluster, name: string, script: string, claimName = 'data'): Promise<string> {
  const container = {
    name: 'main',
    image: 'app',
    command: ['sh', '-c', script],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName } }];
  const key = { namespace: 'default', name };
  await cluster.api.create(Pod, { metadata: key, spec: { restartPolicy: 'Never', containers: [container], volumes } });
  await cluster.waitFor(Pod, key, (pod) => pod?.status.phase !== 'Pending');
  await cluster.time.advance('3s');
  return cluster.logs(key);
}

it("a simulated pod's files on a PVC outlive it, and a restore and a fork have each write once", async () => {
  const cluster = await startQuietCluster({ volumeProvisioner: true });
  opened.push(cluster);
  for (const name of ['data', 'other'])
    await cluster.apply(
      `{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: ${name}}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}`,
    );
  await run(cluster, 'first', 'mkdir /data/old /data/empty; echo x > /data/old/file; echo first > /data/log');
  await cluster.api.delete(Pod, { namespace: 'default', name: 'first' });
  const second = 'cat /data/log; rm -r /data/old; echo second >> /data/log; sleep 600; echo late >> /data/log';
  expect(await run(cluster, 'second', second)).toBe('first\n');
  expect(await run(cluster, 'stranger', 'ls /data', 'other')).toBe('');

  const snapshot = await cluster.snapshot();
  const fork = await cluster.fork();
  opened.push(fork);
  await run(cluster, 'third', 'echo third >> /data/log; touch /data/new');
  await cluster.restore(snapshot);
  for (const copy of [cluster, fork]) {
    expect(await run(copy, 'reader', 'ls /data; cat /data/log')).toBe('empty\nlog\nfirst\nsecond\n');
    expect(await copy.logs({ namespace: 'default', name: 'second' })).toBe('first\n');
  }
  await fork.time.advance('10m');
  expect(await run(fork, 'last', 'cat /data/log')).toBe('first\nsecond\nlate\n');
});
