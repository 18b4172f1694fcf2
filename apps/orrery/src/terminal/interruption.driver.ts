import { CommandError } from './terminal.ts';

const signals = ['SIGINT', 'SIGTERM'] as const;

/** Gives `work` a signal that aborts on Ctrl-C, so that its caller can clean up. A second Ctrl-C ends the process. */
export async function interruptible<T>(work: (signal: AbortSignal) => Promise<T>, message = 'interrupted'): Promise<T> {
  const interrupted = new AbortController();
  const interrupt = () => interrupted.abort(new CommandError(message));
  for (const signal of signals) process.once(signal, interrupt);
  try {
    return await work(interrupted.signal);
  } catch (error) {
    throw interrupted.signal.reason ?? error;
  } finally {
    for (const signal of signals) process.off(signal, interrupt);
  }
}
