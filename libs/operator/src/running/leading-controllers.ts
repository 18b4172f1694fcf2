import { isForbidden, isNotFound } from '@orrery/api/objects';
import type { InformerContext, LeaderElectionOptions, WatchInformerContext } from '@orrery/client';
import {
  ControllerMetrics,
  ControllerRuntime,
  type ControllerRuntimeOptions,
  LeaderTerms,
  type Term,
} from '@orrery/controller';
import { errorMessage, type Milliseconds, type Timer } from '@orrery/runtime';
import { Leadership, MetricsRegistry, registerLeaderMetrics } from '@orrery/service';
import type { Operator } from '../operator/operator.ts';
import { checkLeaseTiming, type LeaseTiming } from './lease-timing.ts';
import { installAdvice, OperatorError } from './operator-error.ts';

/** A cluster as an operator sees it: any Kubernetes (`{ api, host }`), or an Orrery by its bus (`{ api, host, bus, subjects }`). */
export type ClusterConnection = InformerContext | WatchInformerContext;

export interface LeadingOptions extends Pick<ControllerRuntimeOptions, 'tracer' | 'onProblem'> {
  /** Reconcilers run only while this instance holds the operator's Lease. Default true. */
  readonly leaderElection?: boolean;
  /** The timing of that election. Default: as in client-go, except that on Orrery a standby takes over within three seconds. */
  readonly lease?: LeaseTiming;
}

/** A leader whose reconcilers have not started after so long lets another instance try. */
const startTimeout: Milliseconds = 60_000;

/** How an instance with a stable name competes for the Lease. */
export type Candidate = Pick<LeaderElectionOptions, 'identity' | 'renewsInRealTime'>;

/** Runs the reconcilers of an operator while this instance leads, with fresh caches for each term. */
export class LeadingControllers {
  private readonly counts: ControllerMetrics;
  private readonly leadership: Leadership;
  private readonly terms = new LeaderTerms();
  private readonly started = Promise.withResolvers<void>();
  private leaseFailure: string | undefined;

  constructor(
    private readonly operator: Operator,
    private readonly cluster: ClusterConnection,
    private readonly options: LeadingOptions & Partial<Candidate> = {},
    readonly metrics = new MetricsRegistry(),
  ) {
    const { namespace, name } = operator;
    checkLeaseTiming(options.lease ?? {});
    this.counts = new ControllerMetrics(metrics);
    this.leadership = new Leadership(cluster.api, cluster.host, {
      ...options.lease,
      leaderElect: options.leaderElection !== false,
      lease: { namespace, name },
      identity: options.identity ?? `${name}_${cluster.host.ids.uuid()}`,
      takesOverEarly: options.lease?.leaseDuration === undefined,
      renewsInRealTime: options.renewsInRealTime ?? false,
      onFailure: (error) => this.leaseFailed(error),
      onTaken: () => this.started.resolve(),
    });
    registerLeaderMetrics(metrics, name, () => this.leading);
    for (const { settings } of operator.reconcilers) this.counts.watchProblem(settings.name, () => this.blockage);
  }

  get leading(): boolean {
    return this.terms.isRunning;
  }

  /** Why the reconcilers of the leader do not work; `undefined` when they do, or another instance leads. */
  get problem(): string | undefined {
    return this.terms.problem;
  }

  /** As `problem`, and also if no instance may lead because the Lease is out of reach. */
  get blockage(): string | undefined {
    return this.leadership.lease?.problem ?? this.problem;
  }

  /** What only a restart of the process cures. */
  get fatalProblem(): string | undefined {
    return this.terms.fatalProblem;
  }

  /** Names a reconcile that does not return. */
  get stuckRun(): string | undefined {
    return this.terms.stuckRun;
  }

  /** Resolves when the reconcilers work, or another instance leads. Rejects where the Lease is out of reach, or a reconciler does not start. */
  start(): Promise<void> {
    if (this.operator.reconcilers.length === 0) this.started.resolve();
    else this.leadership.start((signal) => this.terms.run(this.newTerm(), signal));
    return this.started.promise;
  }

  leaveLeadership(): Promise<void> {
    return this.leadership.leaveLeadership();
  }

  stop(): Promise<void> {
    this.started.resolve();
    return this.leadership.stop();
  }

  private newTerm(): Term {
    const { tracer, onProblem } = this.options;
    const { namespaces } = this.operator;
    const { lease } = this.leadership;
    const runtime = new ControllerRuntime(this.cluster, { tracer, onProblem, namespaces, lease, metrics: this.counts });
    const { logger, timers } = this.cluster.host;
    let giveUp: Timer | undefined;
    this.leaseFailure = undefined;
    return {
      runtime,
      register: () => {
        for (const { make } of this.operator.reconcilers) runtime.register(make);
      },
      started: () => {
        if (giveUp) logger.info('reconcilers started');
        giveUp?.cancel();
        this.started.resolve();
      },
      failed: (error) => {
        logger.error('reconcilers did not start', { error });
        giveUp = timers.after(startTimeout, () => void this.leaveLeadership());
        this.started.reject(error);
      },
      stop: async () => giveUp?.cancel(),
    };
  }

  /** Fails the start; after it, each new reason gets one line. */
  private leaseFailed(cause: unknown): void {
    const detail = errorMessage(cause);
    if (detail === this.leaseFailure) return;
    this.leaseFailure = detail;
    const advice =
      isNotFound(cause) || isForbidden(cause) ? installAdvice : 'see that the cluster runs and accepts the credentials';
    const error = new OperatorError(`${this.operator.name} cannot take its Lease: ${detail} (${advice})`);
    this.started.reject(error);
    this.started.promise.then(
      () => this.cluster.host.logger.warn('lease is out of reach', { detail, advice }),
      // The caller of `start` has the error.
      () => undefined,
    );
  }
}
