import type { ApiObject, Pod } from '@orrery/api/objects';
import { isPodTerminal } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import { delayedRetries } from '../state/delayed-retries.ts';
import { awaitsTimer, inTransitionSince, isPod, startRetries, timestampWaits } from '../time/cluster-waits.ts';
import { tryPatch } from './step-actions.ts';
import type { TrialContext } from './trial-order.ts';

/** Longer than probe delays, grace periods and periodic requeues usually are. */
const longHorizon: Milliseconds = 120_000;
/** Longer than the controllers' batching and first retries. */
const shortHorizon: Milliseconds = 6000;
/** Of real time. A skip waits for an operator that follows the clock, which may be blocked or in a hot loop. */
const skipDurationMax: Milliseconds = 2000;

/** Of one handler. What has failed more often is taken to fail for good. */
const skippedRetriesMax = 3;

/** Decides which of a trial's waits are skipped, and skips them so that timestamps agree with the operator's clock. See ADR 0083. */
export class TrialTime {
  /** In the whole trial. */
  skipped: Milliseconds = 0;
  /** What an operator that follows the cluster's clock was doing at the last `refresh`. */
  busy: string | undefined;
  /** The operator was built to follow that clock. */
  isFollowed = false;
  /** Not while it is down. */
  isLinked = false;

  constructor(private readonly context: TrialContext) {}

  /** Not beside real operands, which need the real seconds that the operator gives them. */
  get skipsOperator(): boolean {
    return this.isFollowed && !this.hasOperands;
  }

  get hasOperands(): boolean {
    return this.operands.length > 0;
  }

  /** How much to skip after a change before no other is expected. */
  get horizon(): Milliseconds {
    if (this.skipsOperator) return Math.max(longHorizon, this.context.scenario.timing.requeueWait);
    return this.objects.some(awaitsTimer) ? longHorizon : shortHorizon;
  }

  /** False during a wait that takes real time, which timers must not overtake: a liveness probe would kill a pod that is slow to start. */
  get canSkip(): boolean {
    if (this.busy !== undefined) return false;
    const { timeout } = this.context.scenario.timing;
    const operandWaits = this.operands.map((pod) => (inTransitionSince(pod) ?? 0) + timeout);
    return !this.endsSoon(operandWaits) && (this.skipsOperator || !this.endsSoon(timestampWaits(this.objects)));
  }

  /** The cluster will go on by itself, in real time. */
  get isClusterWaiting(): boolean {
    return this.busy === undefined && (!this.canSkip || this.endsSoon(startRetries(this.objects)));
  }

  async refresh(): Promise<void> {
    const followers = await this.context.cluster.clock.followers();
    this.isLinked = followers.length > 0;
    this.isFollowed ||= this.isLinked;
    this.busy = followers.find(({ busy }) => busy !== undefined)?.busy;
  }

  /** Skips the delays that the operator has recorded in objects. False if there are none. */
  async skipRetryDelays(): Promise<boolean> {
    const { context } = this;
    const delayed = context.objects.all.flatMap((live) =>
      delayedRetries(live.object).map((retry) => ({ live, ...retry })),
    );
    const { revision } = context.objects;
    for (const { live, annotation, dueNow } of delayed.filter(({ retries }) => retries <= skippedRetriesMax)) {
      context.record.note('test', `skips the delay before the retry of ${annotation}`);
      await tryPatch(context, live, { metadata: { annotations: { [annotation]: dueNow } } });
      await context.objects.catchUp();
    }
    return context.objects.revision !== revision;
  }

  /** False if it has ended early. */
  async skip(by: Milliseconds): Promise<boolean> {
    const { clock } = this.context.cluster;
    const from = clock.now();
    const signal = this.isFollowed ? AbortSignal.timeout(skipDurationMax) : undefined;
    try {
      await clock.runTimers(by, signal);
      this.skipped += by;
      return true;
    } catch (error) {
      if (!signal?.aborted) throw error;
      this.skipped += Math.max(1, clock.now() - from);
      return false;
    }
  }

  private get objects(): ApiObject[] {
    return this.context.objects.all.map(({ object }) => object);
  }

  private get operands(): Pod[] {
    if (this.context.scenario.containers)
      return this.objects.filter(isPod).filter((pod) => pod.spec.nodeName && !isPodTerminal(pod));
    const { containers } = this.context.cluster.imageMappings();
    return this.objects
      .filter(isPod)
      .filter(({ metadata }) =>
        containers.some(({ namespace, pod }) => namespace === metadata.namespace && pod === metadata.name),
      );
  }

  private endsSoon(ends: readonly Milliseconds[]): boolean {
    const { cluster, scenario } = this.context;
    const now = cluster.clock.now();
    return ends.some((end) => end > now && end <= now + scenario.timing.timeout + 1000);
  }
}
