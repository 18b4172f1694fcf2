import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NatsBus, Subjects } from '@orrery/bus';
import { type ClusterAccess, readKubeconfigFile } from '@orrery/client';
import { MemoryLogger, systemHost } from '@orrery/runtime';
import { CommandLineCluster, podServices, succeeded, withoutAddOns } from '../../../test/support/orrery-command.ts';
import { orreryStore } from './raw-store.ts';
import type { RunningServer } from './servers.ts';
import { comparedVersion, type Suite } from './suite.ts';

/** `orrery up --processes` with simulated pods, of the compared version. `without` names further services to omit. */
export async function upInProcesses(
  without: readonly string[],
  ...flags: string[]
): Promise<{ cluster: CommandLineCluster; access: ClusterAccess }> {
  const cluster = new CommandLineCluster();
  const mode = ['--processes', '--containers=simulated', `--kubernetes-version=${comparedVersion}`];
  const ports = ['--controller-manager-port=0', '--scheduler-port=0'];
  try {
    await cluster.up(...mode, ...ports, ...withoutAddOns('metrics-server', ...without), ...flags);
  } catch (error) {
    await cluster.remove();
    throw error;
  }
  return { cluster, access: readKubeconfigFile(join(cluster.data, 'kubeconfig')) };
}

/** The API server, storage and NATS, each in its own process. */
export async function startOrreryProcesses({ apiServerSettings = {} }: Suite): Promise<RunningServer> {
  const { featureGates = {}, runtimeConfig = [] } = apiServerSettings;
  const { cluster, access } = await upInProcesses(
    podServices,
    '--simulated-backends=unreachable',
    ...Object.entries(featureGates).map(([gate, isOn]) => `--feature-gates=${gate}=${isOn}`),
    ...runtimeConfig.map((entry) => `--runtime-config=${entry}`),
  );
  // Only the API server's NATS user may call storage.
  const file = JSON.parse(readFileSync(join(cluster.data, 'run/apiserver-1.json'), 'utf8'));
  const { timers, clock, ids, random, logger } = systemHost({ dataFolder: cluster.data, logger: new MemoryLogger() });
  const bus = await NatsBus.connect({ ...file.bus, timers, clock, ids, random, logger });
  return {
    access,
    store: orreryStore({ bus, subjects: new Subjects(file.cluster) }),
    restart: async () => void succeeded(await cluster.orrery('kill', 'apiserver-1')),
    stop: () => bus.close().finally(() => cluster.remove()),
  };
}
