import { orElse } from '@orrery/runtime';
import packet, { type Packet, type RecordType } from 'dns-packet';
import { codes, flags, questionOf } from './message-layout.ts';

export type Transport = 'udp' | 'tcp';

/** One question of a client. */
export interface Query {
  readonly message: Buffer;
  /** The question's bytes, which a reply repeats. */
  readonly question: Buffer;
  readonly transport: Transport;
  /** In lower case, without a dot at its end. */
  readonly name: string;
  readonly type: RecordType | 'ANY';
  readonly hasEdns: boolean;
  /** The longest reply that the client takes. */
  readonly replyBytesMax: number;
}

const plainUdpBytes = 512;
const udpBytesMax = 4096;
const tcpBytesMax = 65_535;

/** The query in a message that has a whole header, or the code with which it is turned down. */
export function readQuery(message: Buffer, transport: Transport): Query | number {
  if ((message.readUInt16BE(2) & flags.opcode) !== 0) return codes.notImplemented;
  const { questions: [asked] = [], additionals = [] } = (message.readUInt16BE(4) === 1 && decoded(message)) || {};
  if (asked === undefined) return codes.formatError;
  if (asked.class !== 'IN' || asked.type === 'AXFR' || asked.type === 'IXFR') return codes.refused;
  const edns = additionals.find((record) => record.type === 'OPT');
  const udpBytes = Math.min(Math.max(edns?.udpPayloadSize ?? 0, plainUdpBytes), udpBytesMax);
  return {
    message,
    question: questionOf(message),
    transport,
    name: asked.name.toLowerCase(),
    type: asked.type,
    hasEdns: edns !== undefined,
    replyBytesMax: transport === 'tcp' ? tcpBytesMax : udpBytes,
  };
}

/** The same client's query for another name. */
export function withName(query: Query, name: string): Query {
  const questions = [{ name, type: query.type as RecordType }];
  const message = packet.encode({ type: 'query', flags: flags.recursionDesired, questions });
  return { ...query, message, question: questionOf(message), name };
}

/** `undefined` for bytes that are no DNS message. */
export function decoded(message: Buffer): Packet | undefined {
  return orElse(() => packet.decode(message), undefined);
}
