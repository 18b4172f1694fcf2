import type { Duplex } from 'node:stream';
import { decodeFrames, encodeFrame } from './frames.ts';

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
