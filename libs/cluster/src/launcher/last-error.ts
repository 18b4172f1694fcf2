import { tryParseJson } from '@orrery/runtime';

/** What a service's log says at its very end, where that is an error: why the process ended. */
export function lastErrorIn(log: string): string | undefined {
  const line = log.trimEnd().split('\n').at(-1) ?? '';
  // It may not be a log line of ours: Node's own last words, or nothing at all.
  const { level, error, message }: LogLine = Object(tryParseJson(line));
  return level === 'error' ? (error?.message ?? message) : undefined;
}

interface LogLine {
  readonly level?: string;
  readonly message?: string;
  readonly error?: { readonly message?: string };
}
