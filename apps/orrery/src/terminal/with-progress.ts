import { SystemTimers, sleepOrStop } from '@orrery/runtime';
import type { Terminal } from './terminal.ts';

const intervalMs = 1_000;
/** Where no line can be rewritten, as in CI. */
const plainFirstMs = 3_000;
const plainIntervalMs = 30_000;

/** Shows what `describe` says on standard error for as long as `work` takes, unless that is brief. */
export async function withProgress<T>(
  terminal: Terminal,
  describe: () => Promise<string | undefined>,
  work: Promise<T>,
): Promise<T> {
  const ended = new AbortController();
  const show = async (): Promise<void> => {
    const timers = new SystemTimers();
    const { isInteractive } = terminal;
    await sleepOrStop(timers, isInteractive ? intervalMs : plainFirstMs, ended.signal);
    while (!ended.signal.aborted) {
      // `work` reports a cluster that has gone.
      const text = await describe().catch(() => undefined);
      if (text && !ended.signal.aborted) terminal[isInteractive ? 'progress' : 'progressLine'](text);
      await sleepOrStop(timers, isInteractive || !text ? intervalMs : plainIntervalMs, ended.signal);
    }
  };
  void show();
  try {
    return await work;
  } finally {
    ended.abort();
    terminal.progress('');
  }
}

export function sizeText(bytes: number): string {
  return bytes < 2 ** 30 ? `${Math.ceil(bytes / 2 ** 20)} MiB` : `${Number((bytes / 2 ** 30).toFixed(1))} GiB`;
}
