import { setTimeout as sleep } from 'node:timers/promises';
import { ProcessRecords } from '@orrery/cluster/basics';
import { isLockedByOther } from '../../data-directory/folder-lock.driver.ts';
import { CaughtSignals } from '../../terminal/foreground.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { down } from '../down/down-command.driver.ts';

const pollIntervalMs = 500;

class LauncherDiedError extends Error {
  override readonly name = 'LauncherDiedError';
}

/**
 * `--foreground`: runs `start`, and stays while a launcher has the data directory, also through an upgrade. A signal stops the cluster. Throws if the
 * launcher dies, so that a service manager starts it again.
 */
export async function stayWithCluster(root: string, start: () => Promise<void>, terminal: Terminal): Promise<void> {
  const signals = new CaughtSignals();
  const signalled = new Promise((resolve) => {
    signals.onSignal = resolve;
  });
  await Promise.race([start(), signalled]);
  while (!signals.first && isLockedByOther(root)) await Promise.race([sleep(pollIntervalMs), signalled]);
  if (signals.first) {
    await down(root, false, terminal);
    // The start may still be waiting.
    process.exit(0);
  }
  signals.close();
  if ((await ProcessRecords.of(root).earlierUnits()).includes('launcher'))
    throw new LauncherDiedError(`the launcher has died; its logs are in ${root}/logs`);
}
