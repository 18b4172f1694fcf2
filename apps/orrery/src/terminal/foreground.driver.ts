import { constants } from 'node:os';
import { spawnCommand } from '@orrery/runtime';
import type { Terminal } from './terminal.ts';

/** An exit code, or the signal that terminated the command. */
export type Exit = number | NodeJS.Signals;

const endSignals: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'];

/** Keeps signals from terminating the process before it has cleaned up. */
export class CaughtSignals {
  first: NodeJS.Signals | undefined;
  onSignal: (signal: NodeJS.Signals) => void = () => undefined;
  private readonly listener = (signal: NodeJS.Signals): void => {
    this.first ??= signal;
    this.onSignal(signal);
  };

  constructor() {
    for (const signal of endSignals) process.on(signal, this.listener);
  }

  close(): void {
    for (const signal of endSignals) process.off(signal, this.listener);
  }
}

/** Runs a user's command on this terminal, with `variables` added to the environment, and passes signals on to it. */
export function runInForeground(
  [binary = '', ...args]: readonly string[],
  variables: Readonly<Record<string, string>>,
  signals: CaughtSignals,
  terminal: Terminal,
): Promise<Exit> {
  const child = spawnCommand(binary, args, { stdio: 'inherit', env: { ...process.env, ...variables } });
  signals.onSignal = (signal) => {
    // A terminal sends Ctrl-C to the command as well.
    if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal);
  };
  return new Promise((resolve) => {
    child.once('exit', (code, signal) => resolve(signal ?? code ?? 1));
    child.once('error', ({ code }: NodeJS.ErrnoException) => {
      terminal.warn(`cannot run ${binary}: ${code === 'ENOENT' ? 'command not found' : code}`);
      resolve(code === 'ENOENT' ? 127 : 126);
    });
  });
}

export function exitAs(exit: Exit): void {
  process.exitCode = typeof exit === 'number' ? exit : 128 + constants.signals[exit];
  // A shell stops a loop only for a command that the signal has terminated.
  if (exit === 'SIGINT' || exit === 'SIGTERM') process.kill(process.pid, exit);
}
