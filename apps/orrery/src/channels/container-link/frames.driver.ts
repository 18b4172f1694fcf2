import type { Duplex } from 'node:stream';

const headerBytes = 5;

export interface Frame {
  /** 0 to 255. */
  readonly channel: number;
  readonly data: Buffer;
}

/** Keeps the boundaries of messages in a stream of bytes. */
export function encodeFrame(channel: number, data: Uint8Array): Buffer {
  const header = Buffer.alloc(headerBytes);
  header.writeUInt8(channel);
  header.writeUInt32BE(data.length, 1);
  return Buffer.concat([header, data]);
}

/** An incomplete last frame is dropped. */
export async function* decodeFrames(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Frame> {
  let rest = Buffer.alloc(0);
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= headerBytes && rest.length >= headerBytes + rest.readUInt32BE(1)) {
      const end = headerBytes + rest.readUInt32BE(1);
      yield { channel: rest.readUInt8(0), data: rest.subarray(headerBytes, end) };
      rest = rest.subarray(end);
    }
  }
}

/** Drops the datagram where the stream is congested, as UDP may. */
export function sendDatagram(stream: Duplex, datagram: Uint8Array): void {
  if (stream.writable && stream.writableLength < 2 ** 20) stream.write(encodeFrame(0, datagram));
}

/** Resolves when the stream has ended or failed. */
export async function receiveDatagrams(stream: Duplex, deliver: (datagram: Buffer) => void): Promise<void> {
  try {
    for await (const { data } of decodeFrames(stream)) deliver(data);
  } catch {
    stream.destroy();
  }
}
