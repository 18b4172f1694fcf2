import { readFileSync } from 'node:fs';
import { type NatsUrl, UsageError } from '@orrery/cluster/basics';
import { decodeText } from '@orrery/runtime';
import { natsFileOf } from '../plan/configuration.ts';

/** The contents of the files that `--nats-url` names, by their names in a deployment. Throws `UsageError`. */
export function readNatsFiles({ files }: NatsUrl): Record<string, string> {
  const read = (path: string): string => {
    try {
      return decodeText(readFileSync(path));
    } catch (cause) {
      throw new UsageError(`--nats-url: cannot read ${path}: ${Object(cause).code}`, { cause });
    }
  };
  return Object.fromEntries(Object.entries(files).map(([parameter, path]) => [natsFileOf(parameter), read(path)]));
}
