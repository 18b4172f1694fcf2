import { FileDisk, type Host, type Milliseconds } from '@orrery/runtime';
import { codeOf, codes } from '../messages/message-layout.ts';
import type { Query } from '../messages/query.ts';
import type { ForwardMetrics } from '../metrics/forward-metrics.ts';
import { askResolver } from './ask-resolver.driver.ts';
import { ReplyCache } from './reply-cache.ts';
import {
  configuredResolvers,
  machineResolvers,
  type Resolver,
  type ResolversByDomain,
  resolversFor,
} from './resolvers.ts';

/** Further queries fail at once. This also ends a loop through a resolver that asks this server in turn. */
const pendingMax = 500;
/** For each resolver: clients wait five seconds, in which the third one is reached. */
const patience: Milliseconds = 2000;
/** The machine's resolvers change when it joins another network. */
const resolvConfAgeMax: Milliseconds = 5000;

/** Asks other servers for names outside the cluster. */
export class Forwarder {
  private byDomain: ResolversByDomain = new Map();
  private cache: ReplyCache;
  private machine: { readonly resolvers: Promise<Resolver[]>; readonly readAt: Milliseconds } | undefined;
  private readonly pending = new Set<AbortController>();
  /** Resolvers that did not answer their last query, which are asked after the others. */
  private readonly silent = new Set<string>();

  constructor(
    private readonly config: { readonly resolvConf?: string; readonly serviceIp: string },
    private readonly host: Host,
    private readonly stopping: AbortSignal,
    private readonly metrics: ForwardMetrics,
  ) {
    this.cache = new ReplyCache(host.clock);
    stopping.addEventListener('abort', () => {
      for (const attempt of this.pending) attempt.abort();
    });
  }

  /** Takes the data of the ConfigMap `kube-dns`. Where that is wrong, the resolvers stay as they were. */
  configure(data: Readonly<Record<string, string>>): void {
    try {
      this.byDomain = configuredResolvers(data);
      this.cache = new ReplyCache(this.host.clock);
      this.silent.clear();
    } catch (error) {
      this.host.logger.warn('the ConfigMap kube-dns is ignored', { error });
    }
  }

  /** The reply for the client; `undefined` where no resolver has one. */
  async forward(query: Query): Promise<Buffer | undefined> {
    const cached = this.cache.get(query);
    this.metrics.countLookup(cached);
    const reply = cached ?? (await this.askInTurn(query, this.cache));
    reply?.writeUInt16BE(query.message.readUInt16BE(0));
    return reply;
  }

  private async askInTurn(query: Query, cache: ReplyCache): Promise<Buffer | undefined> {
    const resolvers = resolversFor(query.name, this.byDomain) ?? (await this.ofMachine());
    const rank = (resolver: Resolver) => Number(this.silent.has(textOf(resolver)));
    for (const resolver of resolvers.toSorted((a, b) => rank(a) - rank(b))) {
      const isFull = this.pending.size >= pendingMax;
      if (isFull) this.metrics.rejects.add();
      if (this.stopping.aborted || isFull) break;
      const reply = resolver.address === this.config.serviceIp ? undefined : await this.ask(resolver, query);
      if (reply === undefined || [codes.serverFailure, codes.refused].includes(codeOf(reply))) continue;
      cache.put(query, reply);
      return reply;
    }
    return undefined;
  }

  private async ask(resolver: Resolver, query: Query): Promise<Buffer | undefined> {
    const { ids, clock, timers, logger } = this.host;
    const attempt = new AbortController();
    const timer = timers.after(patience, () => attempt.abort());
    // A client that knew the id could forge the reply that other clients get from the cache.
    const message = Buffer.concat([ids.bytes(2), query.message.subarray(2)]);
    this.pending.add(attempt);
    const startedAt = clock.monotonic();
    try {
      const reply = await askResolver(resolver, { ...query, message }, attempt.signal);
      this.metrics.countReply(resolver, reply, startedAt);
      this.silent.delete(textOf(resolver));
      return reply;
    } catch (error) {
      if (!this.silent.has(textOf(resolver))) logger.warn('a resolver does not answer', { ...resolver, error });
      this.silent.add(textOf(resolver));
      return undefined;
    } finally {
      timer.cancel();
      this.pending.delete(attempt);
    }
  }

  private async ofMachine(): Promise<Resolver[]> {
    const { resolvConf } = this.config;
    if (resolvConf === undefined) return [];
    const now = this.host.clock.now();
    if (this.machine === undefined || now - this.machine.readAt > resolvConfAgeMax) {
      const content = new FileDisk('').readFile(resolvConf);
      this.machine = {
        readAt: now,
        resolvers: content.then((bytes) => machineResolvers(new TextDecoder().decode(bytes))),
      };
    }
    return this.machine.resolvers;
  }
}

function textOf({ address, port }: Resolver): string {
  return `${address} ${port}`;
}
