import { dirname } from 'node:path';
import { isRecord } from '@orrery/api/objects';
import { type LogShipping, readLogShipping } from '@orrery/log-collector';
import { UsageError } from '../cluster-plan/usage-error.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { nameOf } from '../spec-files/file-contents.driver.ts';
import { bytesOf, firstDocumentOf, readingFrom } from '../spec-files/user-files.driver.ts';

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
  const shipping = readingFrom(file, () => readLogShipping(content, dirname(file)));
  // A missing file should fail `orrery up`, not each request.
  for (const [field, path] of destinations.flatMap((name) => Object.entries(shipping[name] ?? {})))
    if (field.endsWith('File')) bytesOf(path);
  return shipping;
}
