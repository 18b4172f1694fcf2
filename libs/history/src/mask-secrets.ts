import { type ApiObject, isEncrypted, parseExactJson } from '@orrery/api/objects';
import { tryParseJson } from '@orrery/runtime';
import type { ObjectRef, ObjectVersion } from './history.ts';

/** What is shown in place of a Secret's value. `data` has it in base64, so that clients can still decode it. */
export const maskedValue = '(masked)';
export const maskedData = Buffer.from(maskedValue).toString('base64');

interface SecretFields {
  readonly data?: Readonly<Record<string, string>>;
  readonly stringData?: Readonly<Record<string, string>>;
}

export function isSecret({ group, resource }: Pick<ObjectRef, 'group' | 'resource'>): boolean {
  return group === '' && resource === 'secrets';
}

/** The object, without values if it is a Secret. Keys stay. */
export function maskSecrets<T extends ApiObject>(ref: Pick<ObjectRef, 'group' | 'resource'>, object: T): T {
  if (!isSecret(ref)) return object;
  const { data, stringData, metadata } = object as T & SecretFields;
  // `kubectl apply` and tools like it copy the whole manifest into an annotation.
  const annotations = mapValues(metadata.annotations, (value) =>
    /"(data|stringData)"\s*:/.test(value) ? maskedValue : value,
  );
  return {
    ...object,
    metadata: { ...metadata, ...(annotations && { annotations }) },
    ...(data && { data: mapValues(data, () => maskedData) }),
    ...(stringData && { stringData: mapValues(stringData, () => maskedValue) }),
  };
}

/** The parsed object, with its values. `undefined` where it is encrypted, or where an etcd client stored something else under its key. */
export function objectOf({ object }: Pick<ObjectVersion, 'object'>): ApiObject | undefined {
  if (isEncrypted(object)) return undefined;
  const text = Buffer.from(object.buffer, object.byteOffset, object.length).toString();
  const parsed = Object(tryParseJson(text, parseExactJson));
  return typeof parsed.metadata === 'object' && parsed.metadata !== null ? parsed : undefined;
}

function mapValues(
  values: Readonly<Record<string, string>> | undefined,
  map: (value: string) => string,
): Record<string, string> | undefined {
  return values && Object.fromEntries(Object.entries(values).map(([key, value]) => [key, map(value)]));
}
