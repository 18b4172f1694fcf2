import { badRequest, expired } from '@orrery/api/objects';
import type { ApiResponse, InterceptedRequest } from '@orrery/apiserver';
import type { Milliseconds, Timers } from '@orrery/runtime';
import type { TrialRecord } from '../plans/trial-record.ts';
import { isCustom } from '../state/compared-objects.ts';

/** Much longer than a reconcile takes here. */
const lag: Milliseconds = 300;
const pollInterval: Milliseconds = 10;
/** A selector may keep a write from every watch. */
const deliveryPollsMax = 15;
/** By which a lag grows on a slow host. */
const lagPollsMax = 100;
/** One is not enough: an operator also sleeps while its request waits in a socket that this process has yet to read. */
const idlePollsMin = 3;

/** The lists and watches that fill the operator's caches, and their faults. */
export class OperatorCaches {
  /** Grows with each chunk of events. */
  sentCount = 0;
  /** The resources that had events in this step. */
  readonly watched = new Set<string>();
  private readonly lagging = new Set<string>();
  /** By each resource that it watches: `sentCount` at its last chunk. */
  private readonly lastSent = new Map<string, number>();
  private delayedCount = 0;
  /** Resolves with whether the held events are sent after all. */
  private held: PromiseWithResolvers<boolean> | undefined;
  private staleRevision: number | undefined;
  private isOnlyCustom = false;
  /** Informers that have missed events, and have yet to list again. */
  private readonly broken = new Set<string>();

  constructor(
    private readonly record: TrialRecord,
    private readonly timers: Timers,
    private readonly isWorking: () => boolean,
    private readonly requestCount: () => number,
  ) {}

  get isBehind(): boolean {
    return this.delayedCount > 0 || this.broken.size > 0;
  }

  beginStep(): void {
    this.watched.clear();
    this.lagging.clear();
  }

  forgetInformers(): void {
    this.broken.clear();
  }

  /** No event is sent until `release`. Meanwhile, lists that accept any resourceVersion show `revision`. */
  hold(revision?: number, isOnlyCustom = false): void {
    this.isOnlyCustom = isOnlyCustom;
    this.held ??= Promise.withResolvers();
    this.staleRevision = revision;
  }

  /** `drop`: watches with held events expire instead. */
  release(events: 'send' | 'drop'): void {
    this.held?.resolve(events === 'send');
    this.held = undefined;
    this.staleRevision = undefined;
  }

  /** Resolves when the operator has taken in an event of the resource that was sent after `sentCount`. */
  async untilCurrent(resource: string, sentCount: number): Promise<void> {
    if (!this.lastSent.has(resource)) return;
    await this.pollWhile(() => (this.lastSent.get(resource) ?? 0) <= sentCount, deliveryPollsMax);
    await this.untilIdle(deliveryPollsMax);
  }

  list(intercepted: InterceptedRequest): Promise<ApiResponse> {
    const query = new URLSearchParams(intercepted.request.query);
    this.broken.delete(informerOf(intercepted));
    if (this.isStale(intercepted) && query.get('resourceVersion') === '0' && !query.get('continue')) {
      query.set('resourceVersion', String(this.staleRevision));
      query.set('resourceVersionMatch', 'Exact');
    }
    return intercepted.proceed(query);
  }

  async watch(intercepted: InterceptedRequest): Promise<ApiResponse> {
    const { query } = intercepted.request;
    const isList = query.get('sendInitialEvents') === 'true' || !Number(query.get('resourceVersion'));
    // A streaming list cannot begin in the past; client-go then falls back to a plain one.
    if (query.has('sendInitialEvents') && this.isStale(intercepted)) throw badRequest('injected fault: stale-restart');
    if (isList) this.broken.delete(informerOf(intercepted));
    else if (this.broken.has(informerOf(intercepted))) return expiredWatch();
    const response = await intercepted.proceed();
    return Symbol.asyncIterator in response.body
      ? { ...response, body: this.events(response.body, intercepted) }
      : response;
  }

  private async untilIdle(pollsMax: number): Promise<void> {
    for (let polls = 0, idlePolls = 0; polls < pollsMax && idlePolls < idlePollsMin; polls++) {
      const before = this.requestCount();
      await this.timers.sleep(pollInterval);
      idlePolls = this.isWorking() || this.requestCount() !== before ? 0 : idlePolls + 1;
    }
  }

  private async pollWhile(condition: () => boolean, pollsMax: number): Promise<void> {
    for (let polls = 0; polls < pollsMax && condition(); polls++) await this.timers.sleep(pollInterval);
  }

  private isHeld({ target }: InterceptedRequest): boolean {
    return this.held !== undefined && (!this.isOnlyCustom || isCustom(target));
  }

  private isStale(intercepted: InterceptedRequest): boolean {
    return this.isHeld(intercepted) && this.staleRevision !== undefined;
  }

  private async *events(source: AsyncIterable<Uint8Array>, intercepted: InterceptedRequest): AsyncIterable<Uint8Array> {
    const { resource } = intercepted.target;
    this.lastSent.set(resource, this.sentCount);
    for await (const chunk of source) {
      if (this.isHeld(intercepted) && !(await this.held?.promise)) {
        if (!intercepted.request.signal.aborted) this.broken.add(informerOf(intercepted));
        return;
      }
      this.watched.add(resource);
      if (this.record.strikes('stale-cache', resource)) this.lagging.add(resource);
      if (this.lagging.has(resource)) {
        this.delayedCount += 1;
        await this.timers.sleep(lag);
        await this.untilIdle(lagPollsMax);
        this.delayedCount -= 1;
      }
      this.sentCount += 1;
      this.lastSent.set(resource, this.sentCount);
      yield chunk;
    }
  }
}

/** Not by path, because older clients list under one path and watch under another. */
function informerOf({ target }: InterceptedRequest): string {
  return [
    target.group,
    target.version,
    target.resource,
    target.namespace,
    target.name,
    target.labelSelector,
    target.fieldSelector,
  ].join(' ');
}

async function* expiry(): AsyncIterable<Uint8Array> {
  yield Buffer.from(`${JSON.stringify({ type: 'ERROR', object: expired('too old resource version').status })}\n`);
}

/** As an event, which is where clients look for it, and as a stream, which a WebSocket can carry. */
function expiredWatch(): ApiResponse {
  return {
    status: 200,
    contentType: 'application/json',
    body: expiry(),
    negotiated: {},
  };
}
