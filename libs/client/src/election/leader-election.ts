import { isAlreadyExists, isConflict, Lease, type ObjectKey } from '@orrery/api/objects';
import { isWithinSkew, PROTOCOL_VERSION, VersionSkewError } from '@orrery/bus';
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
import type { LeaseGuard } from './lease-guard.ts';

/** On the Leases of the control plane, those in `kube-system`: the protocol version of the last holder. */
const versionAnnotation = 'orrery.dev/protocol-version';

/** The Lease, identity and timing of a candidate. */
export interface LeaderElectionOptions {
  /** The Lease that candidates compete for: `kube-system/kube-controller-manager`. */
  readonly lease: ObjectKey;
  /**
   * Unique among living candidates. A candidate that comes back under the same name takes its own Lease over at once, so a restarted
   * service does not wait for the Lease of its former life.
   */
  readonly identity: string;
  /** Others take over after the holder has been silent for this long. Default 15,000. */
  readonly leaseDuration?: Milliseconds;
  /** The holder gives up after failing to renew for this long. Default 10,000. */
  readonly renewDeadline?: Milliseconds;
  /** Pause between attempts. Default 2,000. */
  readonly retryPeriod?: Milliseconds;
  /** An advance of the cluster's clock does not speed up renewals. Only where no other candidate follows that clock. Default no. */
  readonly renewsInRealTime?: boolean;
  /** Told each time that the Lease cannot be read or written, unless another candidate was only quicker. */
  readonly onFailure?: (error: unknown) => void;
  /** Told each time that this candidate finds another one leading. */
  readonly onTaken?: () => void;
}

/** One leader among several instances, by a coordination.k8s.io Lease. Holders' clocks are never compared with ours. */
export class LeaderElection implements LeaseGuard {
  private readonly leaseDuration: Milliseconds;
  private readonly renewDeadline: Milliseconds;
  private readonly retryPeriod: Milliseconds;
  private readonly stopping = new AbortController();
  private readonly logger: Logger;
  private observed: { readonly version: string; readonly at: Milliseconds } | undefined;
  private held: Lease | undefined;
  /** When the last successful write of the Lease was sent. Others count its duration from no earlier. */
  private writtenAt: Milliseconds = 0;
  private running: Promise<void> | undefined;
  private isLeading = false;
  private term: { readonly lost: AbortController; readonly over: Promise<void> } | undefined;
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
    return this.renewalTime.clock.monotonic() - this.writtenAt >= this.renewDeadline;
  }

  get problem(): string | undefined {
    return this.failure;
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
      if (outcome === 'held') {
        failures = 0;
        await this.serveTerm(lead);
        continue;
      }
      if (outcome === 'taken') this.options.onTaken?.();
      failures = outcome === 'failed' ? failures + 1 : 0;
      await this.pause(
        outcome === 'failed' ? backoffDelay({ initialMs: 25, maxMs: this.retryPeriod }, failures) : this.retryPeriod,
      );
    }
  }

  private async serveTerm(lead: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const lost = new AbortController();
    const over = Promise.withResolvers<void>();
    this.term = { lost, over: over.promise };
    lost.signal.addEventListener('abort', () => this.announceVerdict());
    await this.holdWhile(lead, lost).finally(over.resolve);
    this.term = undefined;
    // Every other candidate has tried by then.
    if (this.hasResigned) await this.pause(2 * this.retryPeriod);
    this.hasResigned = false;
  }

  private async holdWhile(lead: (signal: AbortSignal) => Promise<void>, lost: AbortController): Promise<void> {
    const { signal } = lost;
    if (this.stopping.signal.aborted) lost.abort();
    this.isLeading = true;
    this.logger.info('became leader');
    const renewing = this.renewUntil(signal, lost);
    try {
      await lead(signal);
    } catch (error) {
      if (!(error instanceof AbortedError)) this.logger.error('leading failed', { error });
    }
    this.isLeading = false;
    lost.abort();
    await renewing;
    await this.release();
    this.logger.info('stopped leading');
  }

  private async renewUntil(signal: AbortSignal, lost: AbortController): Promise<void> {
    const { clock, timers } = this.renewalTime;
    let renewedAt = clock.monotonic();
    // In virtual time. Another candidate's attempts are no routine, so an advance skips renewals only while there is none.
    const onSkipped = (runs: number): void => {
      this.writtenAt += runs * this.retryPeriod;
    };
    const routine = this.host.real ? undefined : { period: this.retryPeriod, onSkipped };
    while (!signal.aborted) {
      await timers.sleep(this.retryPeriod, signal, this.held ? routine : undefined).catch(ignoreAbort);
      if (signal.aborted) return;
      const deadline = timers.after(this.renewalTimeout(), () => this.giveUp(lost, 'timeout'));
      const outcome = await this.tryAcquire();
      deadline.cancel();
      if (outcome === 'held') renewedAt = clock.monotonic();
      const silent = clock.monotonic() - renewedAt;
      if (outcome === 'taken' || silent >= this.renewDeadline) this.giveUp(lost, outcome);
    }
  }

  private get renewalTime(): Pick<Host, 'clock' | 'timers'> {
    return (this.options.renewsInRealTime && this.host.real) || this.host;
  }

  /** A request with its retries can hang for longer than the Lease lasts. A process that was stalled still gets one short attempt. */
  private renewalTimeout(): Milliseconds {
    const age = this.renewalTime.clock.monotonic() - this.writtenAt;
    return this.retryPeriod + Math.max(0, this.renewDeadline - age);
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

  private async tryAcquire(): Promise<'held' | 'taken' | 'failed'> {
    try {
      const lease = this.held ?? (await this.api.get(Lease, this.options.lease));
      if (lease === undefined) return await this.keep(this.api.create(Lease, this.firstLease()));
      this.mustNotBeAhead(lease);
      if (this.mayTake(lease)) return await this.keep(this.api.update(Lease, this.renewed(lease)));
      this.failure = undefined;
      return 'taken';
    } catch (error) {
      this.held = undefined;
      if (isConflict(error) || isAlreadyExists(error)) return 'failed';
      this.logger.debug('lease is out of reach', { error });
      this.failure = `the Lease is out of reach: ${errorMessage(error)}`;
      this.options.onFailure?.(error);
      return 'failed';
    }
  }

  private async keep(write: Promise<Lease>): Promise<'held'> {
    const sentAt = this.renewalTime.clock.monotonic();
    this.held = await write;
    this.writtenAt = sentAt;
    this.failure = undefined;
    this.announceVerdict();
    return 'held';
  }

  /** A holder that was far ahead may have left objects that this version would misread. What older ones have left is read as ever. */
  private mustNotBeAhead({ metadata }: Lease): void {
    const version = metadata.annotations?.[versionAnnotation] ?? '';
    if (isWithinSkew(version) || Number(version) < PROTOCOL_VERSION) return;
    const error = new VersionSkewError(`the Lease ${metadata.namespace}/${metadata.name}`, version);
    if (!this.hasToldSkew) this.logger.error('lease refused', { error });
    this.hasToldSkew = true;
    throw error;
  }

  private withVersion<Metadata extends object>(
    metadata: Metadata,
    annotations?: Lease['metadata']['annotations'],
  ): Metadata {
    if (this.options.lease.namespace !== 'kube-system') return metadata;
    return { ...metadata, annotations: { ...annotations, [versionAnnotation]: String(PROTOCOL_VERSION) } };
  }

  private mayTake(lease: Lease): boolean {
    const holder = lease.spec.holderIdentity ?? '';
    if (holder === '' || holder === this.options.identity) return true;
    const now = this.host.clock.monotonic();
    const version = lease.metadata.resourceVersion;
    if (this.observed?.version !== version) this.observed = { version, at: now };
    const duration = (lease.spec.leaseDurationSeconds ?? 0) * 1000 || this.leaseDuration;
    return now - this.observed.at >= duration;
  }

  private firstLease() {
    const now = formatMicroTime(this.host.clock.now());
    return {
      metadata: this.withVersion({ ...this.options.lease }),
      spec: {
        holderIdentity: this.options.identity,
        leaseDurationSeconds: Math.round(this.leaseDuration / 1000),
        acquireTime: now,
        renewTime: now,
        leaseTransitions: 0,
      },
    };
  }

  private renewed(lease: Lease): Lease {
    const now = formatMicroTime(this.host.clock.now());
    const same = lease.spec.holderIdentity === this.options.identity;
    return {
      ...lease,
      metadata: this.withVersion(lease.metadata, lease.metadata.annotations),
      spec: {
        ...lease.spec,
        holderIdentity: this.options.identity,
        leaseDurationSeconds: Math.round(this.leaseDuration / 1000),
        acquireTime: same ? (lease.spec.acquireTime ?? now) : now,
        renewTime: now,
        leaseTransitions: (lease.spec.leaseTransitions ?? 0) + (same ? 0 : 1),
      },
    };
  }

  private async release(): Promise<void> {
    const lease = this.held;
    this.held = undefined;
    this.writtenAt = Number.NEGATIVE_INFINITY;
    if (lease === undefined) return;
    const spec = { ...lease.spec, holderIdentity: '', leaseDurationSeconds: 1 };
    try {
      await this.api.update(Lease, { ...lease, spec });
    } catch (error) {
      this.logger.debug('the lease could not be released and will run out', { error });
    }
  }

  private async pause(delay: Milliseconds): Promise<void> {
    const jitter = 1 + 0.2 * this.host.random.next();
    await recoveryTimers(this.host)
      .sleep(delay * jitter, this.stopping.signal)
      .catch(ignoreAbort);
  }
}
