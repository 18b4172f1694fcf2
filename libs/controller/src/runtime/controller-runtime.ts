import type { ApiObject, ResourceType } from '@orrery/api/objects';
import {
  type ApiClient,
  createInformers,
  guardedBy,
  type InformerContext,
  type Informers,
  type LeaseGuard,
  resourceName,
  type WatchInformerContext,
} from '@orrery/client';
import { invariant, type LogFields } from '@orrery/runtime';
import type { ControllerMetrics } from '../metrics/controller-metrics.ts';
import { advice, type ControllerProblem, problemOf } from '../problems/problem.ts';
import type { AnyReconciler } from '../reconciler/reconciler.ts';
import type { Tracer } from '../tracing/tracer.ts';
import { Controller } from './controller.ts';
import { TimeSlices } from './time-slices.ts';
import { UsedInformers } from './used-informers.ts';

/** Options of a `ControllerRuntime`. */
export interface ControllerRuntimeOptions {
  /** Where runs are counted and timed. Default: nowhere. */
  readonly metrics?: ControllerMetrics;
  /** Gets a span for each run, and one below it for each of its requests. Default: no traces. */
  readonly tracer?: Tracer;
  /** Told of each problem that is logged. */
  readonly onProblem?: (problem: ControllerProblem) => void;
  /** The only namespaces whose objects are cached. Default: all. */
  readonly namespaces?: readonly string[] | undefined;
  /** The `LeaderElection` under which it runs. Runs write nothing while its Lease is in doubt. */
  readonly lease?: LeaseGuard | undefined;
}

/**
 * Runs reconcilers: fills the caches they need, keeps a queue of keys for each, calls `reconcile`, repeats what failed. One lifetime: after
 * `stop` make a new one.
 */
export class ControllerRuntime {
  /** Shared by all reconcilers; ask it for listers before `start`. */
  readonly informers: Informers;
  private readonly controllers: Controller[] = [];
  private readonly slices: TimeSlices;
  private state: 'new' | 'started' | 'stopped' = 'new';

  constructor(
    private readonly context: InformerContext | WatchInformerContext,
    private readonly options: ControllerRuntimeOptions = {},
  ) {
    this.informers = createInformers(context, (type, error) => this.explain(type, error), options.namespaces);
    this.slices = new TimeSlices(context.host);
  }

  /**
   * Adds a reconciler, an instance of a class with `@Reconciler()`. Only before `start`. One that is made here, from the informers that it is
   * given, begins as soon as those are filled; an instance waits for all informers of the runtime. `api` is what its runs are given, where that is another
   * client than the runtime's.
   */
  register(
    reconciler: AnyReconciler | ((informers: Informers) => AnyReconciler),
    api: ApiClient = this.context.api,
  ): void {
    invariant(this.state === 'new', 'reconcilers are registered before the runtime starts');
    const used = new UsedInformers(this.informers);
    const isFactory = typeof reconciler === 'function';
    this.controllers.push(
      new Controller({
        ...this.options,
        host: this.context.host,
        api: guardedBy(api, this.options.lease),
        slices: this.slices,
        isHandled: (type, finalizer) => this.controllers.some((one) => one.handles(type, finalizer)),
        reconciler: isFactory ? reconciler(used) : reconciler,
        informers: used,
        cachesFilled: () => (isFactory ? used.synced() : this.informers.start()),
      }),
    );
  }

  /**
   * Resolves when all caches are filled and all workers run; no controller waits for another one's caches. Rejects as soon as one controller does not
   * start; the others go on.
   */
  async start(): Promise<void> {
    invariant(this.state === 'new', 'a controller runtime starts once');
    this.state = 'started';
    const filled = this.informers.start();
    await Promise.all([filled, ...this.controllers.map((controller) => controller.start())]);
  }

  /** After `start` has rejected: starts the controllers that failed again, with backoff. Resolves when all work, or after `stop`. */
  async retryStart(): Promise<void> {
    await Promise.all(this.controllers.map((controller) => controller.retryStart()));
  }

  /** The keys whose last run has failed, and that wait for a retry. */
  failures(): ControllerProblem[] {
    return this.controllers.flatMap((controller) => controller.failures());
  }

  /** Retries those keys now, without their backoff. */
  retryFailures(): void {
    for (const controller of this.controllers) controller.retryFailures();
  }

  /** Names a run that has neither returned nor written for two minutes, and that no `timeout` will end; `undefined` if there is none. */
  get stuckRun(): string | undefined {
    return this.controllers.find(({ stuckRun, settings }) => stuckRun && settings.timeout === undefined)?.stuckRun;
  }

  /** Resolves when nothing of it runs any more. May be called at any time and twice. */
  async stop(): Promise<void> {
    this.state = 'stopped';
    await Promise.all(this.controllers.map((controller) => controller.stop()));
    await this.informers.stop();
  }

  /** No controller has work now; work that is due later does not count. */
  idle(): boolean {
    return this.controllers.every((controller) => controller.idle());
  }

  /** Names the controllers that a failing informer holds up, and the way out where waiting is none. */
  private explain(type: ResourceType<ApiObject>, error: unknown): LogFields {
    const names = this.controllers.filter((controller) => controller.uses(type)).map(({ settings }) => settings.name);
    const problem = problemOf(names.join(', '), resourceName(type), error);
    if (names.length === 0 || (problem.kind !== 'no-rights' && problem.kind !== 'unknown-kind')) return {};
    this.options.onProblem?.(problem);
    return { controller: problem.controller, advice: advice[problem.kind] };
  }
}
