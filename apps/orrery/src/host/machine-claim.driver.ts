import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { Processes } from '@orrery/runtime';
import { CommandError } from '../terminal/terminal.ts';
import { mustRun } from './network-commands.ts';

/**
 * The cluster's bridge on the machine: pods hang on it where the machine is the node, nodes otherwise. It is also the lock on the cluster's address
 * ranges and chains, and its alias names the data folder that holds it.
 */
export const machineBridge = 'orrery0';
/** Without a fixed one a bridge takes the lowest of its ports', and neighbours go on sending to the old one. */
const hardwareAddress = '02:6f:72:72:00:01';

/** Makes the bridge, or finds it from an earlier start. Throws `CommandError` where another cluster has it. */
export async function claimMachine(processes: Processes, root: string): Promise<void> {
  const own = realpathSync(root);
  const add = ['link', 'add', machineBridge, 'address', hardwareAddress, 'type', 'bridge'];
  const { exitCode, stderr } = await processes.run('ip', add);
  const holder = exitCode === 0 ? own : await holderOf(processes);
  if (holder === undefined) throw new CommandError(`the bridge ${machineBridge} cannot be made: ${stderr.trim()}`);
  if (isOtherCluster(holder, own)) {
    throw new CommandError(
      `the bridge ${machineBridge} and the addresses of pods and services are taken by the cluster in ${holder}; ` +
        'stop it with `orrery down --data DIR`, or start this one with --containers simulated',
    );
  }
  if (holder !== own && holder !== '') {
    // The holder's folder was removed without `orrery down`. Its addresses and routes go with the bridge.
    await mustRun(processes, ['ip', 'link', 'del', machineBridge]);
    await mustRun(processes, ['ip', ...add]);
  }
  await mustRun(processes, ['ip', 'link', 'set', machineBridge, 'alias', own, 'up']);
}

/** Whether the machine's bridge, routes and rules are those of a cluster in another folder. */
export async function isClaimedByOther(processes: Processes, root: string): Promise<boolean> {
  return isOtherCluster((await holderOf(processes)) ?? '', realpathSync(root));
}

function isOtherCluster(holder: string, own: string): boolean {
  // A cluster that a release before 0.5.0 has started has only the second.
  const marks = ['cluster-record.json', 'cluster.json'];
  return holder !== '' && holder !== own && marks.some((name) => existsSync(join(holder, name)));
}

/** Empty for a bridge without an alias, `undefined` without a bridge. */
async function holderOf(processes: Processes): Promise<string | undefined> {
  const { exitCode, stdout } = await processes.run('ip', ['-json', 'link', 'show', machineBridge]);
  return exitCode === 0 ? ((JSON.parse(stdout) as { ifalias?: string }[])[0]?.ifalias ?? '') : undefined;
}
