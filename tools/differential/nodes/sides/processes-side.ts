import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { HttpApiClient } from '@orrery/client';
import { MemoryLogger, systemHost } from '@orrery/runtime';
import { repository, succeeded } from '../../../../test/support/orrery-command.ts';
import { upInProcesses } from '../../run/orrery-processes.ts';
import type { Scenario } from '../scenarios/scenarios.ts';
import { type Observations, runStages } from './run-stages.ts';

/** Simulated pods in real time, with each service in its own process. */
export async function runInProcesses(scenarios: readonly Scenario[]): Promise<Observations> {
  const { cluster, access } = await upInProcesses([], '--node-processes=separate', '--run-strict=false');
  const host = systemHost({ dataFolder: cluster.data, logger: new MemoryLogger() });
  const api = new HttpApiClient(access, host.timers);
  let killKubelet = async () => {};
  const restart = async (service: string) => {
    if (service !== 'kubelet') return void succeeded(await cluster.orrery('kill', `${service}-node-1`));
    await killKubelet();
    killKubelet = startKubelet(cluster.data);
  };
  try {
    succeeded(await cluster.orrery('stop', 'kubelet-node-1'));
    await restart('kubelet');
    return await runStages(scenarios, { api, host, restart });
  } finally {
    api.close();
    await killKubelet();
    await cluster.remove();
  }
}

/** In place of the launcher's, because `orrery up` has no flag for this setting. Returns what kills it. */
function startKubelet(data: string): () => Promise<void> {
  const program = join(repository, 'apps/orrery/dist/programs/kubelet.js');
  const words = [program, join(data, 'run/kubelet-node-1.json'), '--set=settings.podsOutliveRuntime=true'];
  const child = spawn(process.execPath, words, { stdio: 'ignore' });
  const exited = once(child, 'exit');
  return async () => {
    child.kill('SIGKILL');
    await exited;
  };
}
