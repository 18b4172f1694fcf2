import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { systemProcesses } from '@orrery/runtime';
import { ownProgram } from '../../../host/own-package.ts';
import { loadBridgeFilter } from '../../../launcher/machine-network/machine-network.driver.ts';

const marker = 'ORRERY_PROBE_HAS_NETWORK';

export const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Root's cluster takes the host's bridge, routes and rules, which a running one may have. A rootless cluster has its own. */
export function needsOwnNetwork(): boolean {
  return process.getuid?.() === 0 && process.env[marker] === undefined;
}

/** Runs this process's command line again in a new network namespace. Resolves with its exit code. */
export async function rerunInOwnNetwork(): Promise<number> {
  // Here, because the module filters the bridges of the host's namespace too, until that is turned off.
  await loadBridgeFilter(systemProcesses);
  const command = [process.execPath, ownProgram, ...process.argv.slice(2)];
  const child = spawn('unshare', ['--net', 'sh', '-ec', 'ip link set lo up; exec "$@"', 'sh', ...command], {
    env: { ...process.env, [marker]: '1' },
    stdio: 'inherit',
  });
  for (const signal of stopSignals) process.on(signal, () => child.kill(signal));
  const [exitCode] = await once(child, 'exit');
  return exitCode ?? 1;
}
