import { expect, it } from '@jest/globals';
import { MemoryDisk, systemProcesses, virtualHost } from '@orrery/runtime';
import { clusterLayout } from '../cluster-plan/cluster-layout.ts';
import { ProcessRecords } from '../process-records/process-records.driver.ts';
import { ClusterLauncher } from './cluster-launcher.ts';
import { StillStartingError, UnknownUnitError } from './unit-errors.ts';

it('lets nobody stop a part of a cluster that is still starting, which would end all of it', async () => {
  const launcher = new ClusterLauncher({
    plans: [],
    layout: clusterLayout('/cluster'),
    bus: 'memory',
    processes: false,
    host: virtualHost({ seed: 1 }),
    childProcesses: systemProcesses,
    records: new ProcessRecords(new MemoryDisk()),
    processId: process.pid,
    serviceCommand: () => ({ program: 'false', args: [] }),
  });
  const started = launcher.start();
  expect(() => launcher.unit('storage-1')).toThrow(StillStartingError);
  await started;
  expect(() => launcher.unit('storage-1')).toThrow(UnknownUnitError);
  await launcher.stop();
});
