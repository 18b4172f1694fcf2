import { orElse } from '@orrery/runtime';

/** Places in a DNS message (RFC 1035, 4.1), for passing it on without writing it anew. The functions throw `RangeError` for a message that ends early. */

export const headerBytes = 12;
/** Bits of the header's second word. */
export const flags = {
  reply: 0x8000,
  opcode: 0x7800,
  authoritative: 0x400,
  truncated: 0x200,
  recursionDesired: 0x100,
  recursionAvailable: 0x80,
  code: 0xf,
};
export const codes = { noError: 0, formatError: 1, serverFailure: 2, noSuchName: 3, notImplemented: 4, refused: 5 };

/** The record of EDNS, which keeps flags in the place of a time to live. */
const optionsType = 41;

export function codeOf(message: Buffer): number {
  return message.readUInt16BE(2) & flags.code;
}

/** The first question: name, type and class. */
export function questionOf(message: Buffer): Buffer {
  return message.subarray(headerBytes, endOfName(message, headerBytes) + 4);
}

/** The type of the first question; `undefined` for a message without a whole one. */
export function questionTypeOf(message: Buffer): number | undefined {
  return orElse(() => message.readUInt16BE(endOfName(message, headerBytes)), undefined);
}

/** Where each record of a message with one question has its time to live. */
export function ttlOffsets(message: Buffer): number[] {
  const offsets: number[] = [];
  let at = headerBytes + questionOf(message).length;
  for (let left = message.readUInt16BE(6) + message.readUInt16BE(8) + message.readUInt16BE(10); left > 0; left--) {
    at = endOfName(message, at);
    if (message.readUInt16BE(at) !== optionsType) offsets.push(at + 4);
    at += 10 + message.readUInt16BE(at + 8);
  }
  return offsets;
}

function endOfName(message: Buffer, start: number): number {
  for (let at = start; ;) {
    const length = message.readUInt8(at);
    if (length === 0) return at + 1;
    if (length >= 0xc0) return at + 2;
    at += length + 1;
  }
}
