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

/** A map, as gnostic has it: repeated messages with name (1) and value (2). */
export function writeNamed<T>(
  writer: MessageWriter,
  field: number,
  entries: Readonly<Record<string, T>> | undefined,
  write: (message: MessageWriter, value: T) => void,
): void {
  for (const [name, value] of Object.entries(entries ?? {})) {
    writer.message(field, (named) => {
      named.string(1, name);
      named.message(2, (message) => write(message, value));
    });
  }
}

export function writeExtensions(writer: MessageWriter, field: number, object: object): void {
  for (const [name, value] of Object.entries(object)) {
    if (!name.startsWith('x-')) continue;
    writer.message(field, (named) => {
      named.string(1, name);
      named.any(2, value);
    });
  }
}
