/** @needs nats-server */
import { afterAll, expect, it } from '@jest/globals';
import { processFacts } from '@orrery/cluster/basics';
import { eventually } from '../support/eventually.ts';
import { withoutAddOns } from '../support/orrery-command.ts';
import { ProcessCluster } from '../support/process-cluster.ts';

const cluster = new ProcessCluster();
afterAll(() => cluster.remove());

it('services survive the launcher that an upgrade replaces, but not a killed one', async () => {
  await cluster.up(
    '--scheduler-port=0',
    '--controller-manager-port=0',
    ...withoutAddOns('scheduler', 'controller-manager'),
  );
  const before = await cluster.unit('kubelet-node-1');
  const launcherOf = ({ processId }: { processId: number }) => Number(processFacts(processId)?.parent);
  const storage = await cluster.unit('storage-1');
  // A frozen storage member holds the upgrade up before it reaches the kubelet.
  const broker = await cluster.unit('nats');
  process.kill(storage.processId, 'SIGSTOP');
  const upgraded = cluster.orrery('upgrade').catch(() => undefined);
  await eventually(
    'the new launcher runs a broker',
    async () => ![0, broker.processId].includes((await cluster.unit('nats')).processId),
  );
  const running = [before, storage, ...(await cluster.status())].filter(({ processId }) => processId !== 0);
  expect(processFacts(before.processId)).toBeDefined();

  process.kill(launcherOf(await cluster.unit('nats')), 'SIGKILL');
  await upgraded;
  await eventually('no process is left', async () => running.every(({ processId }) => !processFacts(processId)));
});
