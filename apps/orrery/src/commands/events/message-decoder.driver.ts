import { isUtf8 } from 'node:buffer';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { topicOf, topics } from '@orrery/cluster/basics';
import type { DecodedEvent } from '@orrery/cluster/events';
import { orElse } from '@orrery/runtime';
import protobuf from 'protobufjs';
import { ownRoot } from '../../host/own-package.ts';
import type { RawEvent } from '../../launcher/verbs/event-feed.ts';

const definitions = join(ownRoot, 'proto/orrery');

/** Reads the `.proto` files, so that a new field shows without any code here. */
export function messageDecoder(): (event: RawEvent) => DecodedEvent {
  const root = new protobuf.Root();
  for (const file of readdirSync(definitions, { recursive: true, encoding: 'utf8' })) {
    if (file.endsWith('.proto')) protobuf.parse(readFileSync(join(definitions, file), 'utf8'), root);
  }
  return ({ subject, user, isReply = false, seenAt, base64 }) => {
    const bytes = Buffer.from(base64, 'base64');
    const type = topics.get(topicOf(subject))?.[isReply ? 'reply' : 'message'];
    const message = type === undefined ? undefined : decode(root.lookupType(type), bytes);
    const time = new Date(Number(message?.commitTimeMs) || seenAt).toISOString();
    return { time, subject, user, isReply, ...(message ? { type, message } : { message: { data: readable(bytes) } }) };
  };
}

function decode(type: protobuf.Type, bytes: Buffer): DecodedEvent['message'] | undefined {
  const fields = () => readable(type.toObject(type.decode(bytes), { enums: String, longs: String }));
  return orElse(fields, undefined) as DecodedEvent['message'] | undefined;
}

function readable(value: unknown): unknown {
  if (value instanceof Uint8Array) return contentOf(Buffer.from(value));
  if (Array.isArray(value)) return value.map(readable);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, readable(field)]));
}

function contentOf(bytes: Buffer): unknown {
  if (!isUtf8(bytes)) return { base64: bytes.toString('base64') };
  const text = bytes.toString();
  return /^[{[]/.test(text) ? orElse(() => JSON.parse(text), text) : text;
}
