import { dirname } from 'node:path';
import { isRecord } from '@orrery/api/objects';
import { type LogShipping, readLogShipping } from '@orrery/log-collector';
import { errorMessage } from '@orrery/runtime';
import { UsageError } from '../cluster-plan/usage-error.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { nameOf } from '../spec-files/file-contents.driver.ts';
import { bytesOf, firstDocumentOf } from '../spec-files/user-files.driver.ts';

const destinations = ['elasticsearch', 'otlp', 'loki'] as const;
const urlFields = { elasticsearch: 'logElasticsearch', otlp: 'logOtlp', loki: 'logLoki' } as const;

/** The contents of `--log-config`, with the URLs of the other flags. Throws `UsageError`. */
export function logChoice(spec: ClusterSpec): LogShipping {
  const { logConfig: source } = spec;
  const file = nameOf('logConfig', source);
  const content = (typeof source === 'string' ? firstDocumentOf(source) : { ...source }) ?? {};
  if (!isRecord(content)) throw new UsageError(`${file} must contain an object`);
  for (const name of destinations) {
    const url = spec[urlFields[name]];
    const target = content[name] ?? {};
    if (url !== undefined && isRecord(target)) content[name] = { ...target, url };
  }
  const shipping = validated(content, file);
  // A missing file should fail `orrery up`, not each request.
  for (const [field, path] of destinations.flatMap((name) => Object.entries(shipping[name] ?? {})))
    if (field.endsWith('File')) bytesOf(path);
  return shipping;
}

function validated(content: object, file: string): LogShipping {
  try {
    return readLogShipping(content, dirname(file));
  } catch (cause) {
    throw new UsageError(`${file}: ${errorMessage(cause)}`, { cause });
  }
}
