import { isAlreadyExists, isConflict, Lease, type ObjectKey } from '@orrery/api/objects';
import {
  AbortedError,
  backoffDelay,
  errorMessage,
  formatMicroTime,
  type Host,
  ignoreAbort,
  type Logger,
  type Milliseconds,
  recoveryTimers,
} from '@orrery/runtime';
import type { ApiClient } from '../api/api-client.ts';
import { hedged } from './hedged.ts';
import { HolderWatch, renewalGrace } from './holder-watch.ts';
import type { LeaseGuard, Tenure } from './lease-guard.ts';
import { claimed, hasStandby, released, renewIntervalOf, versionSkewOf, withStandby } from './lease-record.ts';
import { isFenced, termOf, termText } from './term.ts';

/** Between renewals while a standby runs. */
const contestedInterval: Milliseconds = 1_000;
/** A restarted holder waits so long, which lets a standby go first. */
const restartWait: Milliseconds = 2 * contestedInterval + renewalGrace;
/** After a renewal through an API server that does not fence, as during an upgrade, the holder allows no early takeover for so long. */
const unfencedFor: Milliseconds = 60_000;

/** The Lease, identity and timing of a candidate. */
export interface LeaderElectionOptions {
  /** The Lease that candidates compete for: `kube-system/kube-controller-manager`. */
  readonly lease: ObjectKey;
  /** Unique among living candidates. One that comes back under the same name takes its Lease over at once, unless a standby can take over early. */
  readonly identity: string;
  /** Others take over after the holder has been silent for this long. Default 15,000. */
  readonly leaseDuration?: Milliseconds;
  /** The holder gives up after failing to renew for this long. Default 10,000. */
  readonly renewDeadline?: Milliseconds;
  /** Pause between attempts. Default 2,000. */
  readonly retryPeriod?: Milliseconds;
  /** On Orrery, a standby takes over within three seconds. Only where the leader writes through a client that is `guardedBy` this election. Default no. */
  readonly takesOverEarly?: boolean;
  /** An advance of the cluster's clock does not speed up renewals. Only where no other candidate follows that clock. Default no. */
  readonly renewsInRealTime?: boolean;
  /** Told each time that the Lease cannot be read or written, unless another candidate was only quicker. */
  readonly onFailure?: (error: unknown) => void;
  /** Told each time that this candidate finds another one leading. */
  readonly onTaken?: () => void;
}

type Outcome = 'held' | 'taken' | 'conflict' | 'failed';

interface Leading {
  readonly lost: AbortController;
  readonly over: Promise<void>;
  /** Aborting it ends the wait for the next renewal. */
  pause: AbortController;
}

/** One leader among several instances, by a coordination.k8s.io Lease. Holders' clocks are never compared with ours. */
export class LeaderElection implements LeaseGuard {
  private readonly leaseDuration: Milliseconds;
  private readonly renewDeadline: Milliseconds;
  private readonly retryPeriod: Milliseconds;
  private readonly stopping = new AbortController();
  private readonly logger: Logger;
  private readonly watch = new HolderWatch();
  /** When another's Lease was first seen in this version, by the host's clock and by that of renewals. */
  private observed: { readonly lease: Lease; readonly at: Milliseconds; readonly realAt: Milliseconds } | undefined;
  private held: Lease | undefined;
  /** Of the last write that this process has sent, whatever came of it. */
  private claimedTerm: string | undefined;
  /** When the last successful write of the Lease was sent. Others count its duration from no earlier. */
  private writtenAt: Milliseconds = Number.NEGATIVE_INFINITY;
  /** As the last successful write has announced it. */
  private renewInterval: Milliseconds | undefined;
  private isContested = false;
  private unfencedUntil: Milliseconds = Number.NEGATIVE_INFINITY;
  private running: Promise<void> | undefined;
  private isLeading = false;
  private term: Leading | undefined;
  private current: { -readonly [Field in keyof Tenure]: Tenure[Field] } | undefined;
  /** Set while somebody waits for the next renewal or the end of the term. */
  private verdict: PromiseWithResolvers<void> | undefined;
  private failure: string | undefined;
  private hasResigned = false;
  private hasToldSkew = false;

  constructor(
    private readonly api: ApiClient,
    private readonly host: Host,
    private readonly options: LeaderElectionOptions,
  ) {
    this.leaseDuration = options.leaseDuration ?? 15_000;
    this.renewDeadline = options.renewDeadline ?? 10_000;
    this.retryPeriod = options.retryPeriod ?? 2_000;
    this.logger = host.logger.child({ lease: options.lease.name, identity: options.identity });
  }

  /** Whether this candidate holds the Lease. */
  get leading(): boolean {
    return this.isLeading;
  }

  get isOutlived(): boolean {
    return this.now() - this.writtenAt >= this.renewDeadline;
  }

  get isOverdue(): boolean {
    return this.isContested && this.now() - this.writtenAt >= this.period + renewalGrace;
  }

  get problem(): string | undefined {
    return this.failure;
  }

  get tenure(): Tenure | undefined {
    return this.current;
  }

  async confirmed(): Promise<void> {
    const { term } = this;
    while (this.isOutlived) {
      if (term === undefined || term.lost.signal.aborted) throw new AbortedError('the term as leader');
      this.verdict ??= Promise.withResolvers();
      await this.verdict.promise;
    }
  }

  /**
   * Competes until `stop`. `lead` runs while the Lease is held; its signal aborts when the Lease is lost or given up, and the Lease is
   * released only after `lead` has ended. After a loss this instance competes again.
   */
  start(lead: (signal: AbortSignal) => Promise<void>): void {
    this.running ??= this.run(lead);
  }

  /** Ends this term of leading and lets others go first; resolves when the Lease is free. Nothing happens where this instance does not lead. */
  async resign(): Promise<void> {
    const { term } = this;
    if (term === undefined) return;
    this.hasResigned = true;
    term.lost.abort();
    await term.over;
  }

  /** Ends leading, releases the Lease. May be called twice. */
  async stop(): Promise<void> {
    this.stopping.abort();
    this.term?.lost.abort();
    await this.running;
  }

  private async run(lead: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { signal } = this.stopping;
    let failures = 0;
    while (!signal.aborted) {
      const outcome = await this.tryAcquire();
      failures = outcome === 'held' || outcome === 'taken' ? 0 : failures + 1;
      if (outcome === 'held') await this.serveTerm(lead);
      else if (outcome === 'taken') await this.standBy();
      else await this.pause(this.jittered(backoffDelay({ initialMs: 25, maxMs: this.retryPeriod }, failures)));
    }
  }

  private standBy(): Promise<void> {
    const { observed, options } = this;
    options.onTaken?.();
    const early = options.takesOverEarly && observed ? this.watch.nextRead(observed.lease, this.now()) : undefined;
    return this.pause(early ?? this.jittered(this.retryPeriod));
  }

  private async serveTerm(lead: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const lost = new AbortController();
    const over = Promise.withResolvers<void>();
    const term = { lost, over: over.promise, pause: new AbortController() };
    this.term = term;
    lost.signal.addEventListener('abort', () => {
      term.pause.abort();
      this.announceVerdict();
    });
    await this.holdWhile(lead, term).finally(over.resolve);
    this.term = undefined;
    // Every other candidate has tried by then.
    if (this.hasResigned) await this.pause(this.jittered(2 * this.retryPeriod));
    this.hasResigned = false;
  }

  private async holdWhile(lead: (signal: AbortSignal) => Promise<void>, term: Leading): Promise<void> {
    const { lost } = term;
    if (this.stopping.signal.aborted) lost.abort();
    this.isLeading = true;
    this.logger.info('became leader');
    const renewing = this.keepRenewing(term);
    try {
      await lead(lost.signal);
    } catch (error) {
      if (!(error instanceof AbortedError)) this.logger.error('leading failed', { error });
    }
    this.isLeading = false;
    lost.abort();
    await renewing;
    await this.release();
    this.logger.info('stopped leading');
  }

  private async keepRenewing(term: Leading): Promise<void> {
    const { lost } = term;
    let renewedAt = this.now();
    let took = 0;
    while (!lost.signal.aborted) {
      await this.untilRenewal(term, took);
      if (lost.signal.aborted) return;
      const begunAt = this.now();
      const deadline = this.renewalTime.timers.after(this.renewalTimeout(), () => this.giveUp(lost, 'timeout'));
      let outcome = await this.tryAcquire();
      // A standby has announced itself, or has taken over.
      if (outcome === 'conflict') outcome = await this.tryAcquire();
      deadline.cancel();
      took = this.now() - begunAt;
      if (outcome === 'held') renewedAt = this.now();
      if (outcome === 'taken' || this.now() - renewedAt >= this.renewDeadline) this.giveUp(lost, outcome);
    }
  }

  /** Beside a standby, renewals are sent at a fixed rate. A slow one is then ahead of the standby's takeover, which is as slow. */
  private async untilRenewal(term: Leading, took: Milliseconds): Promise<void> {
    const { period } = this;
    // In virtual time. Another candidate's attempts are no routine, so an advance skips renewals only while there is none.
    const onSkipped = (runs: number): void => {
      this.writtenAt += runs * period;
    };
    const routine = this.held && !this.host.real ? { period, onSkipped } : undefined;
    const delay = this.isContested ? Math.max(0, period - took) : period;
    await this.renewalTime.timers.sleep(delay, term.pause.signal, routine).catch(ignoreAbort);
    if (term.pause.signal.aborted) term.pause = new AbortController();
  }

  private get period(): Milliseconds {
    return this.renewInterval ?? this.retryPeriod;
  }

  private get renewalTime(): Pick<Host, 'clock' | 'timers'> {
    return (this.options.renewsInRealTime && this.host.real) || this.host;
  }

  private now(): Milliseconds {
    return this.renewalTime.clock.monotonic();
  }

  /** A request with its retries can hang for longer than the Lease lasts. A process that was stalled still gets one short attempt. */
  private renewalTimeout(): Milliseconds {
    return this.retryPeriod + Math.max(0, this.renewDeadline - (this.now() - this.writtenAt));
  }

  private giveUp(lost: AbortController, outcome: string): void {
    if (!lost.signal.aborted) this.logger.warn('lost the lease', { outcome });
    this.held = undefined;
    this.writtenAt = Number.NEGATIVE_INFINITY;
    lost.abort();
  }

  private announceVerdict(): void {
    this.verdict?.resolve();
    this.verdict = undefined;
  }

  private async tryAcquire(): Promise<Outcome> {
    try {
      const lease = this.held ?? (await this.api.get(Lease, this.options.lease));
      if (lease !== undefined) this.mustNotBeAhead(lease);
      if (lease === undefined || this.mayTake(lease)) return await this.claim(lease);
      await this.announceStandby(lease);
      this.failure = undefined;
      return 'taken';
    } catch (error) {
      this.held = undefined;
      this.watch.reset();
      if (isConflict(error) || isAlreadyExists(error)) return 'conflict';
      this.logger.debug('lease is out of reach', { error });
      this.failure = `the Lease is out of reach: ${errorMessage(error)}`;
      this.options.onFailure?.(error);
      return 'failed';
    }
  }

  private mayTake(lease: Lease): boolean {
    const holder = lease.spec.holderIdentity ?? '';
    if (holder === '' || lease === this.held || termOf(lease) === this.claimedTerm) return true;
    const [now, realNow] = [this.host.clock.monotonic(), this.now()];
    if (this.observed?.lease.metadata.resourceVersion !== lease.metadata.resourceVersion)
      this.observed = { lease, at: now, realAt: realNow };
    const { at, realAt } = this.observed;
    const isSilent = this.options.takesOverEarly === true && this.watch.isSilent(lease, realNow);
    if (holder === this.options.identity) return !hasStandby(lease) || realNow - realAt >= restartWait;
    return isSilent || now - at >= ((lease.spec.leaseDurationSeconds ?? 0) * 1000 || this.leaseDuration);
  }

  private async announceStandby(lease: Lease): Promise<void> {
    if (!this.options.takesOverEarly || this.term || hasStandby(lease) || !renewIntervalOf(lease)) return;
    await this.api.update(Lease, withStandby(lease));
    this.watch.reset();
  }

  /** Creates, acquires or renews the Lease. */
  private async claim(found: Lease | undefined): Promise<'held'> {
    const { api, options, retryPeriod } = this;
    const sentAt = this.now();
    const isOwn = found !== undefined && (found === this.held || termOf(found) === this.claimedTerm);
    const isFormerLife = !isOwn && found?.spec.holderIdentity === options.identity;
    const isContested = options.takesOverEarly === true && found !== undefined && hasStandby(found) && !isFormerLife;
    const interval = isContested ? Math.min(retryPeriod, contestedInterval) : retryPeriod;
    const claim = {
      identity: options.identity,
      now: formatMicroTime(this.host.clock.now()),
      duration: this.leaseDuration,
      isNewTerm: found !== undefined && !(isOwn && this.term),
      hasStandby: isContested,
      renewInterval: options.takesOverEarly && sentAt >= this.unfencedUntil ? interval : undefined,
    };
    const first = claimed({ metadata: { ...options.lease }, spec: {} }, claim);
    const next = found && claimed(found, claim);
    this.claimedTerm = termOf(next ?? first);
    const write = () => (next ? api.update(Lease, next) : api.create(Lease, first));
    // The request may be with a frozen API server, which is no reason for a takeover.
    const held = await (isContested && this.term ? hedged(this.renewalTime.timers, renewalGrace / 2, write) : write());
    this.writtenAt = sentAt;
    this.renewInterval = claim.renewInterval;
    this.isContested = isContested && claim.renewInterval !== undefined;
    this.keep(held, found);
    return 'held';
  }

  private keep(held: Lease, found: Lease | undefined): void {
    if (!isFenced(held)) this.unfencedUntil = this.now() + unfencedFor;
    // A holder that has released the Lease wrote nothing afterwards. A Lease that is gone may have been deleted under its holder.
    const wasHeld = found ? Boolean(found.spec.holderIdentity) : this.observed !== undefined;
    const inheritedVersion = (wasHeld ? held : found)?.metadata.resourceVersion ?? '0';
    this.current ??= { term: '', inheritedVersion, rejected: () => this.doubt() };
    this.current.term = termText(this.options.lease, termOf(held));
    this.held = held;
    this.failure = undefined;
    this.announceVerdict();
  }

  private doubt(): void {
    this.writtenAt = Number.NEGATIVE_INFINITY;
    this.term?.pause.abort();
  }

  private mustNotBeAhead(lease: Lease): void {
    const error = versionSkewOf(lease);
    if (error === undefined) return;
    if (!this.hasToldSkew) this.logger.error('lease refused', { error });
    this.hasToldSkew = true;
    throw error;
  }

  private async release(): Promise<void> {
    const lease = this.held;
    this.held = undefined;
    this.current = undefined;
    this.writtenAt = Number.NEGATIVE_INFINITY;
    if (lease === undefined) return;
    try {
      await this.api.update(Lease, released(lease)).catch((error: unknown) => this.releaseAgain(error));
    } catch (error) {
      this.logger.debug('the lease could not be released and will run out', { error });
    }
  }

  /** A standby may have announced itself since the last renewal. */
  private async releaseAgain(error: unknown): Promise<void> {
    if (!isConflict(error)) throw error;
    const lease = await this.api.get(Lease, this.options.lease);
    if (lease !== undefined && termOf(lease) === this.claimedTerm) await this.api.update(Lease, released(lease));
  }

  private jittered(delay: Milliseconds): Milliseconds {
    return delay * (1 + 0.2 * this.host.random.next());
  }

  private async pause(delay: Milliseconds): Promise<void> {
    await recoveryTimers(this.host).sleep(delay, this.stopping.signal).catch(ignoreAbort);
  }
}
