import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';

/** Writes the fields of one message. */
export class MessageWriter {
  private readonly writer = new BinaryWriter();

  string(field: number, value: string | undefined): void {
    if (value) this.writer.tag(field, WireType.LengthDelimited).string(value);
  }

  strings(field: number, values: readonly string[] | undefined): void {
    for (const value of values ?? []) this.writer.tag(field, WireType.LengthDelimited).string(value);
  }

  bool(field: number, value: boolean | undefined): void {
    if (value) this.writer.tag(field, WireType.Varint).bool(value);
  }

  double(field: number, value: number): void {
    this.writer.tag(field, WireType.Bit64).double(value);
  }

  int64(field: number, value: number): void {
    this.writer.tag(field, WireType.Varint).int64(Math.min(value, Number.MAX_SAFE_INTEGER));
  }

  message(field: number, write: (message: MessageWriter) => void): void {
    this.writer.tag(field, WireType.LengthDelimited).fork();
    write(this);
    this.writer.join();
  }

  /** Message `Any`: field 2 is YAML text. */
  any(field: number, value: unknown): void {
    if (value !== undefined) this.message(field, (message) => message.string(2, JSON.stringify(value)));
  }

  finish(): Uint8Array {
    return this.writer.finish();
  }
}

/** Writes a JSON value as one field. */
export type Codec = (writer: MessageWriter, field: number, value: never) => void;
export type Fields = Readonly<Record<string, readonly [number, Codec]>>;

export const text: Codec = (writer, field, value) => writer.string(field, value);
export const flag: Codec = (writer, field, value) => writer.bool(field, value);
export const any: Codec = (writer, field, value) => writer.any(field, value);
export const each =
  (item: Codec): Codec =>
  (writer, field, values: never[]) => {
    for (const value of values) item(writer, field, value);
  };
export const within =
  (inner: number, codec: Codec): Codec =>
  (writer, field, value) =>
    writer.message(field, (message) => codec(message, inner, value));
/** A map, as gnostic has it: repeated messages with name (1) and value (2). */
const named = (inner: number, codec: Codec): Codec => within(inner, each(record({ 0: [1, text], 1: [2, codec] })));
export const map =
  (inner: number, codec: Codec): Codec =>
  (writer, field, value) =>
    named(inner, codec)(writer, field, Object.entries(value) as never);

export function record(fields: Fields, extensions?: number): Codec {
  return (writer, field, value) =>
    writer.message(field, (message) => {
      writeFields(message, fields, value);
      if (extensions) writeExtensions(message, extensions, value);
    });
}

/** The operations of a path item, which have consecutive numbers in both versions. */
export function methodFields(first: number, operation: Codec): Fields {
  const methods = ['get', 'put', 'post', 'delete', 'options', 'head', 'patch'];
  return Object.fromEntries(methods.map((name, at) => [name, [first + at, operation]]));
}

export function writeFields(writer: MessageWriter, fields: Fields, value: Record<string, never>): void {
  for (const [name, [field, codec]] of Object.entries(fields))
    if (value[name] !== undefined) codec(writer, field, value[name]);
}

function writeExtensions(writer: MessageWriter, field: number, object: object): void {
  for (const [name, value] of Object.entries(object)) {
    if (!name.startsWith('x-')) continue;
    writer.message(field, (named) => {
      named.string(1, name);
      named.any(2, value);
    });
  }
}
