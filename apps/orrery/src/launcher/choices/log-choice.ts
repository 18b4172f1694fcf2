import { dirname } from 'node:path';
import { isRecord } from '@orrery/api/objects';
import { UsageError } from '@orrery/cluster/basics';
import { type LogShipping, readLogShipping } from '@orrery/log-collector';
import { errorMessage } from '@orrery/runtime';
import type { LogOptions } from '../../cluster-options/log-options.ts';
import { bytesOf, firstDocumentOf } from '../../user-files/user-files.driver.ts';

const destinations = ['elasticsearch', 'otlp', 'loki'] as const;

/** The contents of `--log-config`, with the URLs of the other flags. Throws `UsageError`. */
export function logChoice(logs: LogOptions = {}): LogShipping {
  const file = logs['log-config'];
  const content = (file === undefined ? undefined : firstDocumentOf(file)) ?? {};
  if (!isRecord(content)) throw new UsageError(`${file} must contain an object`);
  for (const name of destinations) {
    const url = logs[`log-${name}`];
    const target = content[name] ?? {};
    if (url !== undefined && isRecord(target)) content[name] = { ...target, url };
  }
  const shipping = validated(content, file);
  // A missing file should fail `orrery up`, not each request.
  for (const [field, path] of destinations.flatMap((name) => Object.entries(shipping[name] ?? {})))
    if (field.endsWith('File')) bytesOf(path);
  return shipping;
}

function validated(content: object, file = ''): LogShipping {
  try {
    return readLogShipping(content, dirname(file));
  } catch (cause) {
    throw new UsageError(`${file}: ${errorMessage(cause)}`, { cause });
  }
}
