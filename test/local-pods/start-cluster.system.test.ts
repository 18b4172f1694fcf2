import { expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { ClusterSnapshot, startCluster, type TestClusterOptions } from '@orrery/testing';
import { closingAfterEach } from '../support/closing-after-each.ts';
import { scriptPod, untilLogged } from './local-cluster.ts';

const closing = closingAfterEach();

it.each<[TestClusterOptions, string]>([
  [{ run: { app: [process.execPath] } }, 'start the cluster with { time: "real" }'],
  [{ time: 'real', run: { app: 'bin/gone' } }, 'bin/gone does not exist'],
  [{ time: 'real', run: { app: 'gone' } }, 'gone is not on PATH'],
  [{ time: 'real', run: { app: ' ' } }, 'the command for app is empty'],
  [{ time: 'real', run: { 'My App': 'gone' } }, '"My App" is not an image name'],
  [{ run: ['app=bin/app'] as never }, 'run must be like'],
])('startCluster rejects %j', async (options, message) => {
  await expect(startCluster(options)).rejects.toThrow(message);
});

it('passes a mapping to a fork, and not to the bytes of a snapshot', async () => {
  const cluster = await closing(
    startCluster({ time: 'real', https: true, runMode: 'plain', runEnv: { WORD: 'real' } }),
  );
  await cluster.mapImage('script', [process.execPath]);
  await cluster.api.create(Pod, scriptPod('app', 'console.log(process.env.WORD); setInterval(() => {}, 1000)'));
  await untilLogged(cluster, 'app', /^real$/m);

  const fork = await closing(cluster.fork());
  await untilLogged(fork, 'app', /^real$/m);

  const from = ClusterSnapshot.fromBytes((await cluster.snapshot()).toBytes());
  const copy = await closing(startCluster({ from, time: 'real' }));
  expect(copy.imageMappings().mappings).toEqual([]);
  await expect(copy.mapImage('script', [process.execPath])).rejects.toThrow('{ https: true }');
  await expect(copy.unmapImage('script')).rejects.toThrow('script is not mapped');
});
