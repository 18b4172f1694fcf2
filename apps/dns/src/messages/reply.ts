import packet, { type Answer } from 'dns-packet';
import { codes, flags, headerBytes } from './message-layout.ts';
import type { Query } from './query.ts';

export interface Reply {
  readonly code: number;
  readonly answers?: readonly Answer[];
  readonly authorities?: readonly Answer[];
  readonly additionals?: readonly Answer[];
  /** There are more answers, which the client gets over TCP. */
  readonly isTruncated?: boolean;
}

/** Stands for the question's name. */
const nameOfQuestion = Buffer.of(0xc0, headerBytes);
/** EDNS version 0, for messages of 4096 bytes. */
const ednsRecord = Buffer.of(0, 0, 41, 0x10, 0, 0, 0, 0, 0, 0, 0);

/** A reply with as many records as the client takes. Answers that are left out mark it as truncated. */
export function writeReply(query: Query, reply: Reply): Buffer {
  const { code, answers = [], authorities = [], additionals = [] } = reply;
  const edns = query.hasEdns ? [ednsRecord] : [];
  let room = query.replyBytesMax - headerBytes - query.question.length - edns.length * ednsRecord.length;
  const fitting = (records: readonly Answer[]): Buffer[] => {
    const written: Buffer[] = [];
    for (const record of records) {
      const bytes = writeRecord(record, query.name);
      room -= bytes.length;
      if (room < 0) break;
      written.push(bytes);
    }
    return written;
  };
  const sent = fitting(answers);
  const sections = [[query.question], sent, fitting(authorities), [...fitting(additionals), ...edns]];
  const truncated = reply.isTruncated || sent.length < answers.length ? flags.truncated : 0;
  const header = replyHeader(
    query.message,
    code | truncated | (code === codes.serverFailure ? 0 : flags.authoritative),
  );
  for (const [index, { length }] of sections.entries()) header.writeUInt16BE(length, 4 + 2 * index);
  return Buffer.concat([header, ...sections.flat()]);
}

/** The header of a reply to `message`, with these flags and no records. */
export function replyHeader(message: Buffer, bits: number): Buffer {
  const header = Buffer.alloc(headerBytes);
  const repeated = message.readUInt16BE(2) & (flags.opcode | flags.recursionDesired);
  message.copy(header, 0, 0, 2);
  header.writeUInt16BE(flags.reply | flags.recursionAvailable | repeated | bits, 2);
  return header;
}

/** The library spells out every name, with which a third as many addresses would fit into a datagram. */
function writeRecord(record: Answer, asked: string): Buffer {
  if (record.name !== asked) return packet.encode({ answers: [record] }).subarray(headerBytes);
  return Buffer.concat([
    nameOfQuestion,
    packet.encode({ answers: [{ ...record, name: '.' }] }).subarray(headerBytes + 1),
  ]);
}
