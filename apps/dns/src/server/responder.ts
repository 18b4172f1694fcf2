import type { ClusterZone } from '@orrery/api/routing';
import type { Random } from '@orrery/runtime';
import type { Answer, StringAnswer } from 'dns-packet';
import type { Forwarder } from '../forwarding/forwarder.ts';
import { codeOf, codes, flags, headerBytes } from '../messages/message-layout.ts';
import { decoded, type Query, readQuery, type Transport, withName } from '../messages/query.ts';
import { type Reply, replyHeader, writeReply } from '../messages/reply.ts';
import { ZoneReplies } from './zone-replies.ts';

/** ExternalName services may name each other, also in a circle. */
const aliasesMax = 8;
/** SRV targets whose addresses come along; a client asks for the others'. */
const targetsMax = 32;

/** Turns a query into its reply: from the cluster's zone, or from other servers. */
export class Responder {
  readonly kept = new ZoneReplies();

  constructor(
    private readonly zone: ClusterZone,
    private readonly forwarder: Forwarder,
    private readonly random: Random,
  ) {}

  /** `undefined` for a message that is no query: two servers must not answer each other's replies for ever. */
  async respond(message: Buffer, transport: Transport): Promise<Buffer | undefined> {
    if (message.length < headerBytes || message.readUInt16BE(2) & flags.reply) return undefined;
    const kept = this.kept.get(message, transport);
    if (kept) return kept;
    const query = readQuery(message, transport);
    if (typeof query === 'number') return replyHeader(message, query);
    const own = this.fromZone(query, 0);
    if (!own) return (await this.forwarder.forward(query)) ?? writeReply(query, { code: codes.serverFailure });
    if (own instanceof Promise) return writeReply(query, await own);
    const reply = writeReply(query, own);
    // Several answers come in another order each time.
    if ((own.answers?.length ?? 0) <= 1) this.kept.put(message, transport, reply);
    return reply;
  }

  /** `undefined` for a name outside the cluster; a promise for an alias, which may lead there. */
  private fromZone(query: Query, aliases: number): Reply | Promise<Reply> | undefined {
    const records = this.zone.lookUp(query.name);
    if (records === 'foreign') return undefined;
    const authorities = [this.zone.authority];
    if (records === 'missing') return { code: codes.noSuchName, authorities };
    const answers = this.rotated(records.filter(({ type }) => type === query.type || query.type === 'ANY'));
    if (answers.length > 0) return { code: codes.noError, answers, additionals: this.targetAddresses(answers) };
    const [only] = records;
    return only?.type === 'CNAME' ? this.follow(query, only, aliases) : { code: codes.noError, authorities };
  }

  /** The resolver of a pod does not follow an alias itself: the target's records have to come with it. */
  private async follow(query: Query, alias: StringAnswer, aliases: number): Promise<Reply> {
    // The API takes labels that are longer than those of DNS.
    if (aliases >= aliasesMax || /[^.]{64}/.test(alias.data)) return { code: codes.serverFailure };
    const next = withName(query, alias.data);
    const reply = (await this.fromZone(next, aliases + 1)) ?? (await this.fromOutside(next));
    return { ...reply, answers: [alias, ...(reply.answers ?? [])] };
  }

  private async fromOutside(query: Query): Promise<Reply> {
    const message = await this.forwarder.forward(query);
    const reply = message && decoded(message);
    if (!message || !reply) return { code: codes.serverFailure };
    return {
      code: codeOf(message),
      answers: reply.answers ?? [],
      isTruncated: (message.readUInt16BE(2) & flags.truncated) !== 0,
    };
  }

  private targetAddresses(answers: readonly Answer[]): Answer[] {
    const targets = new Set(
      answers.slice(0, targetsMax).flatMap((answer) => (answer.type === 'SRV' ? answer.data.target : [])),
    );
    return [...targets].flatMap((target) => {
      const records = this.zone.lookUp(target);
      return typeof records === 'string' ? [] : records.filter(({ type }) => type === 'A' || type === 'AAAA');
    });
  }

  /** Most clients take the first record, so each gets its turn there. */
  private rotated(records: Answer[]): Answer[] {
    const first = Math.floor(this.random.next() * records.length);
    return [...records.slice(first), ...records.slice(0, first)];
  }
}
