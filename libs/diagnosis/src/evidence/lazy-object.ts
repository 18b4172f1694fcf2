import type { ApiObject } from '@orrery/api/objects';
import { type ObjectVersion, objectOf } from '@orrery/history';
import { tryParseJson } from '@orrery/runtime';

const key = '"managedFields":';
const listEnd = '}]';
const placeholder = 0;

/** As `objectOf`, but `managedFields` are parsed when they are first read. They take half of the time to parse a pod, and few rules read them. */
export function lazyObjectOf(version: Pick<ObjectVersion, 'object'>): ApiObject | undefined {
  const { buffer, byteOffset, length } = version.object;
  const bytes = Buffer.from(buffer, byteOffset, length);
  const keyAt = bytes.indexOf(`${key}[{`);
  if (keyAt < 0) return objectOf(version);
  const start = keyAt + key.length;
  const end = bytes.indexOf(listEnd, start) + listEnd.length;
  const object = withPlaceholder(`${bytes.toString('utf8', 0, start)}${placeholder}${bytes.toString('utf8', end)}`);
  if (object === undefined) return objectOf(version);
  defineLazily(object.metadata, bytes.toString('utf8', start, end));
  return object;
}

/** `undefined` if the cut was wrong: one that ends within the list leaves invalid JSON, and another field's puts the placeholder elsewhere. */
function withPlaceholder(json: string): ApiObject | undefined {
  const object = Object(tryParseJson(json));
  return object.metadata?.managedFields === placeholder ? object : undefined;
}

function defineLazily(metadata: object, json: string): void {
  let entries: { value: unknown } | undefined;
  Object.defineProperty(metadata, 'managedFields', {
    get() {
      entries ??= { value: JSON.parse(json) };
      return entries.value;
    },
    set(value: unknown) {
      entries = { value };
    },
  });
}
