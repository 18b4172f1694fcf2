import { type ApiObject, isNotFound, type KubernetesRelease, keyOf, Pod, type ResourceType } from '@orrery/api/objects';
import type { ApiClient, EventRecorder, Informer, Informers } from '@orrery/client';
import { errorMessage, type Host, type Logger, type Milliseconds } from '@orrery/runtime';
import { type Refusal, Reservation } from '../binding-cycle/reservation.ts';
import { ClusterCache } from '../cluster-cache/cluster-cache.ts';
import { type NodeInfo, PodInfo } from '../cluster-cache/node-info.ts';
import { NominatedPods } from '../cluster-cache/nominated-pods.ts';
import type { Extenders } from '../extender/extenders.ts';
import type { PostFilterResult } from '../framework/plugin.ts';
import { type Profile, takesPart } from '../framework/profile.ts';
import { AttemptCauses, schedulingFor } from '../framework/scheduling-cause.ts';
import type { SchedulerMetrics } from '../metrics/scheduler-metrics.ts';
import { failureMessage, noNodesMessage } from '../scheduling-cycle/failure-message.ts';
import { SchedulingAttempt } from '../scheduling-cycle/scheduling-attempt.ts';
import { rulesOf } from '../scheduling-queue/requeue-rules.ts';
import { SchedulingQueue, type TakenPod } from '../scheduling-queue/scheduling-queue.ts';
import { ClusterFollower } from './cluster-follower.ts';
import { PodReports } from './pod-reports.ts';
import type { SchedulingFailure } from './pod-status-patch.ts';

/** Pods for which something is being written at once: their binding, their status, the eviction of others. */
const writesMax = 128;
/** Pods decided on before other work of the process gets its turn. */
const batchMax = 64;
/** Stands for "no plugin in particular": any change may help. */
const nobodyInParticular: ReadonlySet<string> = new Set(['*']);

export interface SchedulerParts {
  /** How pods are scheduled, by the scheduler name that they give; pods with another name are left alone. */
  readonly profiles: readonly Profile[];
  readonly api: ApiClient;
  readonly informers: Informers;
  /** Tells what happened to pods of a scheduler name. */
  readonly events: (schedulerName: string) => EventRecorder;
  readonly host: Host;
  readonly release: KubernetesRelease;
  readonly extenders: Extenders;
  readonly metrics: SchedulerMetrics;
  /** How long a pod waits after its first failed attempt, and at most. Default 1 s and 10 s. */
  readonly backOffMin?: Milliseconds;
  readonly backOffMax?: Milliseconds;
}

/** Gives each pod without a node its node. Decides for one pod after the other, writes bindings side by side. */
export class Scheduler {
  private readonly cache = new ClusterCache();
  private readonly nominated = new NominatedPods();
  private readonly queue: SchedulingQueue;
  private readonly follower: ClusterFollower;
  private readonly reports: PodReports;
  private readonly causes: AttemptCauses;
  private readonly profiles: ReadonlyMap<string, Profile>;
  private readonly pods: Informer<Pod>;
  private readonly logger: Logger;
  /** Pods between the choice of their node and their binding, where plugins have work to do. */
  private readonly reservations = new Map<string, Reservation>();
  /** Aborts when this instance stops leading. */
  private term = new AbortController();
  private leading = false;
  /** What goes on beside the decisions: bindings, evictions, reports. */
  private readonly work = new Set<Promise<void>>();
  /** How much of the work only waits for plugins: volumes may take minutes. */
  private waiting = 0;
  private turn: Promise<void> | undefined;
  private startAt = 0;

  constructor(private readonly parts: SchedulerParts) {
    const { api, events, informers, host, metrics, profiles, backOffMin, backOffMax } = parts;
    this.profiles = new Map(profiles.map((profile) => [profile.schedulerName, profile]));
    this.logger = host.logger.child({ component: 'scheduler' });
    this.pods = informers.for(Pod);
    const { lister: pods } = this.pods;
    this.causes = new AttemptCauses(api, host);
    this.reports = new PodReports({
      api,
      events,
      pods,
      clock: host.clock,
      logger: this.logger,
      isLeading: () => this.leading,
    });
    this.queue = new SchedulingQueue(host.clock, host.timers, () => this.wake(), {
      rules: rulesOf(profiles),
      onEnter: (place, event) => metrics.entered(place, event),
      ...(backOffMin && { backOffMin }),
      ...(backOffMax && { backOffMax }),
    });
    const { cache, nominated, queue } = this;
    metrics.watchQueue(() => queue.sizes);
    metrics.watchReasons(() => queue.reasons());
    metrics.watchCache(() => cache.sizes);
    this.follower = new ClusterFollower(profiles, {
      cache,
      nominated,
      queue,
      giveUp: (uid) => this.reservations.get(uid)?.cancel('deleted'),
    });
  }

  /** Follows the cluster; resolves when what exists is known. Decides nothing before `lead`. */
  async start(): Promise<void> {
    this.follower.start(this.parts.informers);
    await this.parts.informers.start();
  }

  /** Schedules until `signal` aborts; then resolves when nothing is being written any more. */
  async lead(signal: AbortSignal): Promise<void> {
    this.leading = true;
    this.term = new AbortController();
    this.wake();
    await new Promise<void>((resolve) => {
      if (signal.aborted) resolve();
      else signal.addEventListener('abort', () => resolve(), { once: true });
    });
    this.leading = false;
    this.term.abort();
    await this.turn;
    this.cancelReservations();
    await Promise.all(this.work);
  }

  async stop(): Promise<void> {
    this.leading = false;
    this.queue.stop();
    this.term.abort();
    this.cancelReservations();
    await this.follower.stop();
    await this.turn;
    await this.parts.informers.stop();
  }

  /** Plugins that wait for something give up. */
  private cancelReservations(): void {
    for (const reservation of this.reservations.values()) reservation.cancel('not leading any more');
  }

  private wake(): void {
    if (this.leading) this.turn ??= this.takeTurn();
  }

  private async takeTurn(): Promise<void> {
    // Whoever woke us first finishes what it was doing; several pods that came together are then seen together.
    await Promise.resolve();
    let decided = 0;
    while (this.leading && this.work.size - this.waiting < writesMax) {
      const queued = this.queue.take();
      if (!queued) break;
      await this.schedule(queued);
      this.parts.metrics.decided(queued);
      decided += 1;
      if (decided % batchMax === 0) await this.parts.host.timers.sleep(0);
    }
    this.turn = undefined;
  }

  /** Counts the rest of an attempt, which goes on beside the next decisions. */
  private follow({ pod }: TakenPod, work: () => Promise<void>): void {
    const cause = this.causes.of(pod);
    const followed = work()
      .catch((error: unknown) => this.logger.error('scheduling failed', { error }))
      .finally(() => {
        this.causes.end(pod, cause);
        this.work.delete(followed);
        this.wake();
      });
    this.work.add(followed);
  }

  /** Decides where the pod goes: at once, or where others have to be asked, when the promise resolves. */
  private schedule(queued: TakenPod): Promise<void> | undefined {
    const { pod } = queued;
    const profile = this.profileOf(pod);
    const nodes = this.cache.snapshot();
    if (profile === undefined) {
      this.queue.done(pod.metadata.uid);
      return undefined;
    }
    this.causes.begin(pod, queued.attempts, queued.helpedBy);
    if (nodes.length === 0) {
      const failure = { reason: 'Unschedulable', message: noNodesMessage, nominatedNode: '' } as const;
      this.follow(queued, () => this.fail(queued, failure, nobodyInParticular));
      return undefined;
    }
    try {
      return this.decide(queued, profile, nodes)?.catch((error) =>
        this.follow(queued, () => this.failWithError(queued, error)),
      );
    } catch (error) {
      this.follow(queued, () => this.failWithError(queued, error));
      return undefined;
    }
  }

  private profileOf({ spec }: Pod): Profile | undefined {
    return this.profiles.get(spec.schedulerName ?? '') ?? this.parts.profiles[0];
  }

  private profileName(pod: Pod): string {
    return this.profileOf(pod)?.schedulerName ?? '';
  }

  /** What follows from the decision goes on beside the next ones. */
  private decide(queued: TakenPod, profile: Profile, nodes: readonly NodeInfo[]): Promise<void> | undefined {
    const info = new PodInfo(queued.pod);
    const lap = this.parts.metrics.laps(profile.schedulerName);
    const attempt = new SchedulingAttempt(info, nodes, profile.plugins, {
      startAt: this.startAt,
      percentageOfNodesToScore: profile.percentageOfNodesToScore,
      nominatedTo: this.nominated.besides(info),
    });
    lap('PreFilter', attempt.isRefused ? 'Unschedulable' : 'Success');
    const feasible = attempt.findNodes();
    if (!attempt.isRefused) lap('Filter', feasible.length > 0 ? 'Success' : 'Unschedulable');
    this.startAt = (this.startAt + attempt.examined) % nodes.length;
    if (feasible.length === 0) return this.makeRoom(queued, profile, attempt);
    if (this.parts.extenders.for(queued.pod).length > 0) return this.askExtenders(queued, profile, attempt, feasible);
    const node = attempt.best(feasible, this.parts.host.random);
    if (feasible.length > 1) lap('Score', 'Success');
    this.follow(queued, () => this.settle(queued, attempt, node));
    return undefined;
  }

  private async askExtenders(
    queued: TakenPod,
    profile: Profile,
    attempt: SchedulingAttempt,
    feasible: readonly NodeInfo[],
  ): Promise<void> {
    const { extenders, host } = this.parts;
    const left = await extenders.filter(attempt, feasible);
    if (left.length === 0) return this.makeRoom(queued, profile, attempt);
    const scores = await extenders.scores(queued.pod, left);
    this.follow(queued, () => this.settle(queued, attempt, attempt.best(left, host.random, scores)));
  }

  /** No node takes the pod as things are: plugins may change that. */
  private async makeRoom(
    queued: TakenPod,
    { plugins, schedulerName }: Profile,
    attempt: SchedulingAttempt,
  ): Promise<void> {
    const lap = this.parts.metrics.laps(schedulerName);
    const messages: string[] = [];
    let nominatedNode: string | undefined;
    const reviewer = this.parts.extenders.reviewer(attempt);
    if (reviewer) attempt.reviewVictims = reviewer;
    attempt.withdraw = ({ uid }) => this.reservations.get(uid)?.cancel('preempted') === true;
    for (const enabled of plugins) {
      if (!enabled.plugin.postFilter || !takesPart(enabled, 'postFilter')) continue;
      const result = await enabled.plugin.postFilter(attempt.pod, attempt);
      if (result.victims !== undefined) this.parts.metrics.preempted(result.victims);
      if (result.nominatedNode) {
        lap('PostFilter', 'Success');
        this.follow(queued, () => this.waitForRoom(queued, attempt, result));
        return;
      }
      nominatedNode = result.nominatedNode ?? nominatedNode;
      if (result.message) messages.push(result.message);
      if (result.isFinal) break;
    }
    lap('PostFilter', 'Unschedulable');
    if (nominatedNode === '') this.nominated.delete(attempt.pod.uid);
    const message = [attempt.failureMessage(), ...(messages.length > 0 ? [messages.join(', ')] : [])].join(' ');
    this.follow(queued, () =>
      this.fail(queued, { reason: 'Unschedulable', message, nominatedNode }, attempt.rejectedBy),
    );
  }

  /** Keeps the place for the pod. What happens while room is made counts, so that the pod is tried again as soon as it is there. */
  private async waitForRoom(
    queued: TakenPod,
    attempt: SchedulingAttempt,
    { nominatedNode = '', makeRoom }: PostFilterResult,
  ): Promise<void> {
    const { pod, rejectedBy } = attempt;
    this.tried(queued, 'unschedulable');
    const displaced = this.nominated.on(nominatedNode).filter(({ priority }) => priority < pod.priority);
    this.nominated.set(pod, nominatedNode);
    const failure = { reason: 'Unschedulable', message: attempt.failureMessage(), nominatedNode } as const;
    const told = this.reports.failed(queued.pod, failure);
    await Promise.all(displaced.map((other) => this.withdrawNomination(other)));
    await makeRoom?.(this.term.signal).catch((error: unknown) => {
      this.logger.warn('no room was made', { pod: queued.pod.metadata.name, error });
      this.queue.clusterChanged();
    });
    this.queue.failed(queued, rejectedBy);
    await told;
  }

  /** A pod of higher priority takes the place that was kept: this one may find another sooner. */
  private withdrawNomination({ pod, uid }: PodInfo): Promise<void> {
    this.nominated.delete(uid);
    return this.reports.expected(pod, '');
  }

  /** The pod counts on its node from now on; the rest happens beside the next decisions. */
  private settle(queued: TakenPod, attempt: SchedulingAttempt, node: NodeInfo): Promise<void> {
    const { uid } = attempt.pod;
    const reservation = new Reservation(attempt.opinions, node);
    const wasNominatedTo = this.nominated.nodeOf(uid);
    this.cache.setPod(attempt.pod, node.name);
    this.nominated.delete(uid);
    if (reservation.isIdle) this.queue.found(uid);
    this.reservations.set(uid, reservation);
    return this.bind(queued, node.name, reservation, wasNominatedTo).finally(() => this.reservations.delete(uid));
  }

  private async bind(
    queued: TakenPod,
    node: string,
    reservation: Reservation,
    wasNominatedTo: string | undefined,
  ): Promise<void> {
    const { api } = this.parts;
    const { pod } = queued;
    const { name, namespace, uid } = pod.metadata;
    let refusal: Refusal | undefined;
    try {
      if (!reservation.isIdle) {
        if (wasNominatedTo !== node && this.parts.release.has('NominatedNodeNameForExpectation'))
          await this.reports.expected(pod, node);
        refusal = await this.waitForPlugins(pod, reservation);
      }
      if (!refusal) reservation.complete();
      if (!refusal && !(await this.parts.extenders.bind(pod, node))) {
        const write = () =>
          schedulingFor(api, pod).createSubresource(Pod, keyOf(pod), 'binding', {
            apiVersion: 'v1',
            kind: 'Binding',
            metadata: { name, namespace, uid },
            target: { apiVersion: 'v1', kind: 'Node', name: node },
          });
        await this.parts.metrics.timed('Bind', this.profileName(pod), write);
      }
    } catch (error) {
      this.letGo(pod, node, reservation);
      await this.failWithError(queued, error);
      return;
    }
    if (refusal) {
      const { plugin, rejection } = refusal;
      this.letGo(pod, node, reservation);
      const message = failureMessage(1, [[rejection]]);
      await this.fail(queued, { reason: 'Unschedulable', message, nominatedNode: '' }, new Set([plugin]));
      return;
    }
    this.causes.of(pod)?.span?.set({ 'orrery.scheduling.result': 'scheduled', 'k8s.node.name': node });
    this.queue.done(uid);
    this.parts.metrics.scheduled(queued, this.profileName(pod));
    this.reports.scheduled(pod, node);
  }

  private async waitForPlugins(pod: Pod, reservation: Reservation): Promise<Refusal | undefined> {
    this.waiting += 1;
    this.wake();
    try {
      const refusal = await reservation.permitted();
      if (refusal) return refusal;
      this.queue.found(pod.metadata.uid);
      await this.parts.metrics.timed('PreBind', this.profileName(pod), () => reservation.prepare());
      return undefined;
    } finally {
      this.waiting -= 1;
    }
  }

  /** The pod did not come to its node; others may have the room. */
  private letGo(pod: Pod, node: string, reservation: Reservation): void {
    const { uid } = pod.metadata;
    reservation.release();
    // The informer may have told by now that the pod runs on a node after all; then that holds.
    const known = this.pods.lister.get(keyOf(pod));
    if (known?.metadata.uid === uid && known.spec.nodeName) return;
    this.cache.removePod(uid);
    const previous = { ...pod, spec: { ...pod.spec, nodeName: node } };
    this.queue.clusterChanged({ type: Pod as ResourceType<ApiObject>, previous, current: undefined });
  }

  private failWithError(queued: TakenPod, error: unknown): Promise<void> {
    const { name, namespace, uid } = queued.pod.metadata;
    const known = this.pods.lister.get(keyOf(queued.pod));
    const isGone = isNotFound(error) && known?.metadata.uid !== uid;
    const isSettled = known?.metadata.uid === uid && (known.spec.nodeName || known.metadata.deletionTimestamp);
    if (isGone || isSettled) {
      this.queue.remove(uid);
      return Promise.resolve();
    }
    this.logger.warn('scheduling failed, trying again', { pod: `${namespace}/${name}`, error });
    const message = errorMessage(error);
    return this.fail(queued, { reason: 'SchedulerError', message, nominatedNode: '' });
  }

  private fail(queued: TakenPod, failure: SchedulingFailure, rejectedBy?: ReadonlySet<string>): Promise<void> {
    const result = failure.reason === 'Unschedulable' ? 'unschedulable' : 'error';
    this.tried(queued, result);
    this.queue.failed(queued, rejectedBy);
    return this.reports.failed(queued.pod, failure);
  }

  private tried(queued: TakenPod, result: 'unschedulable' | 'error'): void {
    this.parts.metrics.tried(queued, this.profileName(queued.pod), result);
    this.causes.of(queued.pod)?.span?.set({ 'orrery.scheduling.result': result });
  }
}
