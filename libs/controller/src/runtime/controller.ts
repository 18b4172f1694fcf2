import { ApiError, type ApiObject, keyOf, keyText, type ObjectKey, type ResourceType } from '@orrery/api/objects';
import type { Subscription } from '@orrery/bus';
import { type ApiClient, type Informer, type Informers, revisionOf, WorkQueue, withCause } from '@orrery/client';
import {
  awaited,
  errorTypeOf,
  type Host,
  type Logger,
  recoveryTimers,
  type Task,
  type Timer,
  taskPromise,
} from '@orrery/runtime';
import type { ReconcileResult } from '../metrics/controller-metrics.ts';
import { type ControllerProblem, RunTimeoutError } from '../problems/problem.ts';
import { ProblemLog } from '../problems/problem-log.ts';
import { StuckRuns } from '../problems/stuck-runs.ts';
import { WriteCircles } from '../problems/write-circles.ts';
import { DeclarationError } from '../reconciler/declaration-error.ts';
import { declaredInformers } from '../reconciler/declared-informers.ts';
import type { Outcome } from '../reconciler/outcome.ts';
import {
  type AnyReconciler,
  followedTypes,
  type ReconcilerInstance,
  type ReconcilerSettings,
  settingsOf,
} from '../reconciler/reconciler.ts';
import type { SyncingReconciler } from '../reconciler/sync-context.ts';
import { ObjectSync, type SyncParts } from '../sync/object-sync.ts';
import { startRunSpan } from '../tracing/run-span.ts';
import { inSpan, tracedApi } from '../tracing/tracer.ts';
import { waitForCaches } from './cache-wait.ts';
import { concernedKeys, ownerKeys } from './concerned-keys.ts';
import type { ControllerRuntimeOptions } from './controller-runtime.ts';
import { ReconcilerStart } from './reconciler-start.ts';
import { type Run, runContext } from './run.ts';
import { RunCauses } from './run-causes.ts';
import { withTimeout } from './run-timeout.ts';
import type { TimeSlices } from './time-slices.ts';
import { TrackedApi } from './tracked-api.ts';
import type { UsedInformers } from './used-informers.ts';

/** Between two runs of a key that writes in a circle. */
const circlePause = 5000;
/** A stop waits so long for runs; less than another leader waits after this one has lost its lease. */
const stopTimeout = 3000;
const noInformers: readonly Informer<ApiObject>[] = [];

export interface ControllerParts extends ControllerRuntimeOptions {
  readonly reconciler: AnyReconciler;
  readonly informers: UsedInformers;
  /** Resolves when the reconciler can read what it needs. */
  readonly cachesFilled: () => Promise<void>;
  readonly api: ApiClient;
  readonly host: Host;
  readonly slices: TimeSlices;
  readonly isHandled: SyncParts['isHandled'];
}

/** One reconciler with its queue and workers. */
export class Controller {
  readonly settings: ReconcilerSettings;
  private readonly queue: WorkQueue<ObjectKey>;
  private readonly informers: Informers;
  /** That of `for` comes first. */
  private readonly informersByType = new Map<string, Informer<ApiObject>[]>();
  private readonly subscriptions: Subscription[] = [];
  private readonly stopping = new AbortController();
  private readonly logger: Logger;
  private readonly reconciler: ReconcilerInstance;
  private readonly causes: RunCauses;
  private readonly problems: ProblemLog;
  private readonly stuckRuns: StuckRuns;
  private readonly runs = new Set<Run>();
  private readonly circles: WriteCircles;
  private readonly pauses = new Set<Timer>();
  private readonly failing = new Map<string, { readonly key: ObjectKey; readonly problem: ControllerProblem }>();
  private readonly reconcilerStart: ReconcilerStart;
  private starting: Promise<void> | undefined;
  private workers: Promise<void>[] = [];

  constructor(private readonly parts: ControllerParts) {
    const { reconciler, host, metrics } = parts;
    this.settings = settingsOf(reconciler);
    const informers = declaredInformers(parts.informers, this.settings);
    this.informers = informers;
    const { name, retryDelayMax } = this.settings;
    this.logger = host.logger.child({ controller: name });
    this.reconciler = byKey(reconciler, this.settings, { ...parts, informers, logger: this.logger });
    this.reconcilerStart = new ReconcilerStart(
      this.reconciler,
      (key) => this.enqueue(key),
      this.stopping.signal,
      this.logger,
    );
    this.causes = new RunCauses(host.clock);
    this.problems = new ProblemLog(name, this.logger, parts.onProblem);
    this.stuckRuns = new StuckRuns(host, (key) => this.problems.stuck(key));
    this.circles = new WriteCircles(this.reconciler instanceof ObjectSync, (...found) =>
      this.problems.circles(...found),
    );
    this.queue = new WorkQueue<ObjectKey>({
      timers: host.timers,
      clock: host.clock,
      identity: keyText,
      backoffMax: retryDelayMax,
      observer: metrics?.followQueue(name, host.clock),
    });
    metrics?.watchQueue(name, () => this.queue.length);
    metrics?.watchProblem(name, () => this.problem);
    for (const type of followedTypes(this.settings)) {
      const known = this.informersByType.get(typeId(type)) ?? [];
      this.informersByType.set(typeId(type), [...new Set([...known, informers.for(type)])]);
    }
  }

  /** Resolves when the workers run. */
  start(): Promise<void> {
    this.starting = this.startOnce();
    return this.starting;
  }

  /** Resolves when the workers run, or the controller has stopped. */
  async retryStart(): Promise<void> {
    await this.starting?.catch(async () => {
      await this.reconcilerStart.repeat(recoveryTimers(this.parts.host));
      this.startWorkers();
    });
  }

  private async startOnce(): Promise<void> {
    await this.parts.cachesFilled();
    if (this.stopping.signal.aborted) return;
    await this.reconcilerStart.attempt();
    this.startWorkers();
  }

  private startWorkers(): void {
    if (this.stopping.signal.aborted) return;
    const { for: resource, predicate = () => true } = this.settings;
    if (resource !== undefined)
      this.subscribe(resource, (object) => (predicate(object, this.informers) ? [keyOf(object)] : []));
    for (const type of this.settings.owns) this.subscribe(type, (object) => ownerKeys(object, resource));
    for (const { type, keys } of this.settings.watches) {
      this.subscribe(type, (object) => keys(object, this.informers));
    }
    this.workers = [taskPromise(this.work())];
  }

  /** Resolves when no reconcile runs any more, or those that do not end can no longer write. May be called twice. */
  async stop(): Promise<void> {
    this.stopping.abort();
    this.queue.shutdown();
    this.stuckRuns.stop();
    for (const pause of this.pauses) pause.cancel();
    for (const subscription of this.subscriptions.splice(0)) await subscription.stop();
    const late = Promise.withResolvers<void>();
    const timer = this.parts.host.timers.after(stopTimeout, late.resolve);
    await Promise.race([Promise.all(this.workers), late.promise]);
    timer.cancel();
    this.workers = [];
    for (const { api } of this.runs) api.revoke();
  }

  uses(type: ResourceType<ApiObject>): boolean {
    return this.parts.informers.uses(type);
  }

  /** Nothing waits and nothing runs. */
  idle(): boolean {
    return this.queue.idle();
  }

  /** A reconciler that takes keys may remove any finalizer of its kind. */
  handles(type: ResourceType<ApiObject>, finalizer: string): boolean {
    const { for: own } = this.settings;
    if (own?.group !== type.group || own.resource !== type.resource) return false;
    return !(this.reconciler instanceof ObjectSync) || this.reconciler.finalizers.handled.includes(finalizer);
  }

  failures(): ControllerProblem[] {
    return [...this.failing.values()].map(({ problem }) => problem);
  }

  retryFailures(): void {
    for (const { key } of this.failing.values()) this.enqueue(key);
  }

  get stuckRun(): string | undefined {
    const [key] = this.stuckRuns.keys;
    return key === undefined ? undefined : `the reconcile of ${key} by ${this.settings.name} does not return`;
  }

  private get problem(): string | undefined {
    const { lease, informers } = this.parts;
    if (this.stopping.signal.aborted) return lease?.problem;
    const hangs = this.stuckRuns.keys.size >= this.settings.concurrency;
    return (
      lease?.problem ?? this.reconcilerStart.problem ?? informers.usedProblem ?? (hangs ? this.stuckRun : undefined)
    );
  }

  private enqueue(key: ObjectKey): void {
    this.circles.excuse(keyText(key));
    this.causes.note(keyText(key));
    this.queue.add(key);
  }

  private subscribe(type: ResourceType<ApiObject>, keys: (object: ApiObject) => readonly ObjectKey[]): void {
    const subscription = this.informers.for(type).onChange((change) => {
      const concerned = concernedKeys(change, keys);
      if (concerned === undefined) return;
      for (const [id, key] of concerned) {
        this.circles.changed(id, change);
        this.causes.note(id);
        this.queue.add(key);
      }
    });
    this.subscriptions.push(subscription);
  }

  private *work(): Task<void> {
    for (let key = yield* awaited(this.queue.next()); key !== undefined; key = yield* awaited(this.queue.next())) {
      if (this.stopping.signal.aborted) return;
      const run = this.newRun(key);
      this.runs.add(run);
      // Workers are added as they are needed: most controllers of a cluster never have two keys at once.
      const count = this.workers.length;
      if (this.runs.size === count && count < this.settings.concurrency) this.workers.push(taskPromise(this.work()));
      this.circles.begin(run.id);
      yield* this.reconcileOnce(run);
      this.runs.delete(run);
      this.release(run);
      yield* this.awaitSlice();
    }
  }

  private *awaitSlice(): Task<void> {
    while (!this.queue.idle()) {
      const pause = this.parts.slices.pause();
      if (pause === undefined) return;
      yield* awaited(pause);
    }
  }

  private newRun(key: ObjectKey): Run {
    const { host, tracer } = this.parts;
    const { name: controller, for: resource } = this.settings;
    const id = keyText(key);
    const informersOf = (type: ResourceType<ApiObject>) => this.informersByType.get(typeId(type)) ?? noInformers;
    const subject = revisionOf(resource && informersOf(resource)[0]?.lister.get(key));
    const reconcileId = host.ids.uuid();
    const reason = this.causes.take(id);
    const span = host.spans && startRunSpan(host.spans, key, { controller, reconcileId, ...reason });
    const cause = { controller, reconcileId, subject, ...reason, ...(span && { span }) };
    const api = withCause(this.parts.api, cause);
    const tracked = new TrackedApi(tracer === undefined ? api : tracedApi(api, tracer), informersOf);
    return { key, id, cause, api: tracked, isInterrupted: false };
  }

  private *reconcileOnce(run: Run): Task<void> {
    const { host, metrics } = this.parts;
    const begunAt = host.clock.monotonic();
    this.stuckRuns.begin(run.id, run.api);
    const result = yield* this.attempt(run);
    this.stuckRuns.end(run.id);
    if (this.stopping.signal.aborted) return;
    metrics?.reconciled(this.settings.name, result, (host.clock.monotonic() - begunAt) / 1000);
    if (!run.api.hasWritten) return;
    yield* waitForCaches(run, {
      timeout: this.settings.cacheTimeout,
      timers: host.timers,
      stopping: this.stopping.signal,
      logger: this.logger,
      requeue: (key) => this.queue.add(key),
    });
  }

  private *attempt(run: Run): Task<ReconcileResult> {
    try {
      const outcome = yield* awaited(this.call(run));
      run.cause.span?.end();
      if (run.isInterrupted) return this.retry(run);
      this.queue.forget(run.key);
      this.failing.delete(run.id);
      this.problems.succeeded(run.id);
      if (outcome?.kind !== 'requeue-after') return 'success';
      this.causes.passOn(run.id, run.cause, 'timer', outcome.delay);
      this.queue.addAfter(run.key, outcome.delay, outcome.isRoutine);
      return 'requeue_after';
    } catch (error) {
      run.cause.span?.end(error instanceof ApiError ? error.status.reason : errorTypeOf(error));
      if (this.stopping.signal.aborted) return 'error';
      return run.isInterrupted ? this.retry(run) : this.failed(run, error);
    }
  }

  /** Plain JavaScript may return nothing. */
  private call(run: Run): Promise<Outcome | undefined> {
    const { key, id, cause } = run;
    const reconcileID = cause.reconcileId;
    const { tracer, host } = this.parts;
    const { name, timeout } = this.settings;
    const { signal: stopping } = this.stopping;
    const logger = this.logger.child({ reconcileID });
    const plain = (signal = stopping) =>
      this.reconciler.reconcile(key, runContext(run, signal, logger, this.parts.lease));
    const limited = timeout === undefined ? plain : () => withTimeout(host.timers, timeout, stopping, plain);
    if (tracer === undefined) return limited();
    return inSpan(
      tracer,
      `reconcile ${name}`,
      { root: true, attributes: { controller: name, key: id, reconcileID } },
      limited,
    );
  }

  private retry({ key, id, cause }: Run): ReconcileResult {
    this.causes.passOn(id, cause, 'retry');
    this.queue.addRateLimited(key);
    return 'error';
  }

  private failed(run: Run, error: unknown): ReconcileResult {
    const { key, id, api, cause } = run;
    const reconcileID = cause.reconcileId;
    if (error instanceof RunTimeoutError) api.revoke();
    const problem = this.problems.failed(id, error, { reconcileID, failures: this.queue.failures(key) });
    if (problem.kind === 'terminal') {
      this.queue.forget(key);
      this.failing.delete(id);
      return 'terminal';
    }
    if (problem.kind === 'mistake') this.parts.metrics?.panicked(this.settings.name);
    this.failing.set(id, { key, problem });
    return this.retry(run);
  }

  /** Frees the key for its next run: at once, or after a pause where it runs in a circle. */
  private release({ key, id, api }: Run): void {
    if (!this.circles.end(id, api) || this.stopping.signal.aborted) {
      this.queue.done(key);
      return;
    }
    const pause = this.parts.host.timers.after(circlePause, () => {
      this.pauses.delete(pause);
      this.queue.done(key);
    });
    this.pauses.add(pause);
  }
}

/** The reconciler in the style that takes keys. */
function byKey(reconciler: AnyReconciler, settings: ReconcilerSettings, parts: SyncParts): ReconcilerInstance {
  if ('reconcile' in reconciler) return reconciler;
  if ('sync' in reconciler) return new ObjectSync(reconciler as SyncingReconciler, settings, parts);
  throw new DeclarationError(`${settings.name} needs a method sync(object, context) or reconcile(key, context)`);
}

function typeId(type: ResourceType<ApiObject>): string {
  return `${type.group}/${type.version}/${type.resource}`;
}
