import { setTimeout as sleep } from 'node:timers/promises';
import { ProcessRecords, UsageError } from '@orrery/cluster/basics';
import type { Call } from '../../command-line/command.ts';
import type { timeoutFlag } from '../../command-line/option-values.ts';
import { isLockedByOther } from '../../data-directory/folder-lock.driver.ts';
import type { foregroundFlag } from '../../options/up-flags.ts';
import { CaughtSignals } from '../../terminal/foreground.driver.ts';
import { CommandError, type Terminal } from '../../terminal/terminal.ts';

/** A host that boots first waits for the others. */
const longestTimeout = '24h';
const pollIntervalMs = 500;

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
    await (await import('../down/down-command.driver.ts')).down(root, false, terminal);
    // The start may still be waiting.
    process.exit(0);
  }
  signals.close();
  if ((await ProcessRecords.of(root).earlierUnits()).includes('launcher'))
    throw new CommandError(`the launcher has died; its logs are in ${root}/logs`);
}

/** Runs a command that starts a launcher in `root`, as its `--foreground` asks. */
export async function withForeground<C extends Call<typeof foregroundFlag & ReturnType<typeof timeoutFlag>>>(
  call: C,
  root: string,
  start: (call: C) => Promise<void>,
): Promise<void> {
  const { foreground, reattach } = call.values;
  if (reattach && !foreground) throw new UsageError('--reattach needs --foreground');
  if (!foreground) return start(call);
  if (reattach) process.once('SIGUSR2', () => process.exit(0));
  const patient = { ...call, values: { ...call.values, timeout: call.given?.timeout ?? longestTimeout } };
  const startOrAttach = async () =>
    reattach && isLockedByOther(root)
      ? call.terminal.note(`staying with the cluster that runs from ${root}`)
      : start(patient);
  await stayWithCluster(root, startOrAttach, call.terminal);
}
