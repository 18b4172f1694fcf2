import { UsageError } from '@orrery/cluster/basics';
import type { Flags } from '../command-line/command.ts';

export const logFlags = {
  'log-elasticsearch': { value: 'URL', about: 'ship logs to Elasticsearch or OpenSearch' },
  'log-otlp': { value: 'URL', about: 'ship logs to an OTLP/HTTP receiver' },
  'log-loki': { value: 'URL', about: 'ship logs to Loki' },
  'log-config': { value: 'FILE', about: 'log destinations with credentials and CAs, and the buffer size' },
} satisfies Flags;

/** The values of `logFlags`. */
export type LogOptions = { readonly [Flag in keyof typeof logFlags]?: string | undefined };

/** Throws `UsageError`. */
export function logOptions(values: LogOptions & { readonly without?: string | undefined }): { logs?: LogOptions } {
  const given = (Object.keys(logFlags) as (keyof LogOptions)[]).filter((flag) => values[flag] !== undefined);
  if (given.length === 0) return {};
  if (values.without?.split(',').includes('log-collector'))
    throw new UsageError(`--${given[0]} and --without log-collector exclude each other`);
  for (const flag of given.filter((one) => one !== 'log-config')) {
    const url = URL.parse(values[flag] ?? '');
    if (!url || !/^https?:$/.test(url.protocol)) throw new UsageError(`--${flag} must be a URL with http or https`);
    if (url.username || url.password)
      throw new UsageError(
        `--${flag} must not contain credentials, which other users could see; put them in --log-config`,
      );
  }
  return { logs: Object.fromEntries(given.map((flag) => [flag, values[flag]])) };
}

export function logArguments(logs: LogOptions = {}): string[] {
  return Object.entries(logs).map(([flag, value]) => `--${flag}=${value}`);
}
