import {
  HorizontalPodAutoscaler,
  type KubernetesRelease,
  keyOf,
  keyText,
  type ObjectKey,
  Pod,
  semanticEqual,
} from '@orrery/api/objects';
import type { DynamicClient, EventRecorder, Informers, Lister } from '@orrery/client';
import {
  done,
  type Outcome,
  type ReconcileContext,
  Reconciler,
  recheckAfter,
  requeueAfter,
  withCondition,
} from '@orrery/controller';
import { type Clock, errorMessage, formatTime, type Milliseconds } from '@orrery/runtime';
import { longestPeriod } from './limit-replicas.ts';
import { MetricError } from './metric-error.ts';
import { MetricsJudge } from './metrics-judge.ts';
import { MetricsReader } from './metrics-reader.ts';
import { type Finding, isFinal, type SizePlan, sizeFromMetrics, sizeWithoutMetrics } from './plan-size.ts';
import { isInitializing } from './pod-groups.ts';
import { type ScaleTarget, ScaleTargets } from './scale-targets.ts';
import { isScaledToZero, zeroFinding } from './scaled-to-zero.ts';
import { ScalingHistory } from './scaling-history.ts';

/** Metrics change without any event. */
const lookInterval: Milliseconds = 15_000;

/** Looks at once: a metrics server that is away holds each up for some seconds. */
const looksMax = 64;

/** The last look at an autoscaler that has ended well, and what was asked for then. */
interface Look {
  readonly at: Milliseconds;
  readonly spec: HorizontalPodAutoscaler['spec'];
}

/** What a look has led to. */
interface Report {
  /** In order: a later one replaces an earlier one of its type. */
  readonly findings: readonly Finding[];
  /** What changes beside the conditions. */
  readonly status?: Partial<HorizontalPodAutoscaler['status']>;
  /** The autoscaler, where the look has already written to it. */
  readonly written?: HorizontalPodAutoscaler | undefined;
  /** The next look finds the same, unless a pod or its usage changes. */
  readonly isSteady?: boolean;
}

const scaleFound: Finding = {
  type: 'AbleToScale',
  status: 'True',
  reason: 'SucceededGetScale',
  message: "the HPA controller was able to get the target's current scale",
};

/** Sets the number of pods of its target by what is measured, every 15 seconds. */
@Reconciler({ for: HorizontalPodAutoscaler, name: 'horizontal-pod-autoscaler-controller', concurrency: looksMax })
export class HorizontalPodAutoscalerReconciler {
  private readonly autoscalers: Lister<HorizontalPodAutoscaler>;
  private readonly pods: Lister<Pod>;
  private readonly targets: ScaleTargets;
  private readonly metrics: MetricsJudge;
  private readonly looks = new Map<string, Look>();
  private readonly histories = new Map<string, ScalingHistory>();

  /** `api` reads what no informer has: scales and metrics. */
  constructor(
    informers: Informers,
    api: DynamicClient,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
    private readonly release: KubernetesRelease,
  ) {
    this.autoscalers = informers.for(HorizontalPodAutoscaler).lister;
    this.pods = informers.for(Pod).lister;
    this.targets = new ScaleTargets(api);
    this.metrics = new MetricsJudge(informers, new MetricsReader(api, this.targets), events, clock);
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const autoscaler = this.autoscalers.get(key);
    if (autoscaler === undefined) {
      this.forget(key);
      return done();
    }
    const rest = this.untilNextLook(autoscaler);
    if (rest > 0) return requeueAfter(rest);
    const report = await this.look(autoscaler, context);
    if (context.signal.aborted) return done();
    await this.writeStatus(report.written ?? autoscaler, report, context);
    this.looks.set(keyText(key), { at: this.clock.monotonic(), spec: autoscaler.spec });
    return report.isSteady ? recheckAfter(lookInterval) : requeueAfter(lookInterval);
  }

  private forget(key: ObjectKey): void {
    this.looks.delete(keyText(key));
    this.histories.delete(keyText(key));
    this.metrics.forget(key);
  }

  /** A new status, our own for one, is no reason to look again; a new wish is. */
  private untilNextLook(autoscaler: HorizontalPodAutoscaler): Milliseconds {
    const last = this.looks.get(keyText(keyOf(autoscaler)));
    if (last === undefined || !semanticEqual(last.spec, autoscaler.spec)) return 0;
    return last.at + lookInterval - this.clock.monotonic();
  }

  private async look(autoscaler: HorizontalPodAutoscaler, context: ReconcileContext): Promise<Report> {
    const target = await this.findTarget(autoscaler);
    if (target instanceof MetricError) {
      const message = `the HPA controller was unable to get the target's current scale: ${target.message}`;
      return { findings: [{ type: 'AbleToScale', status: 'False', reason: 'FailedGetScale', message }] };
    }
    const current = target.scale.spec.replicas ?? 0;
    const history = this.historyOf(autoscaler, current);
    const wasAtZero = this.release.has('HPAScaleToZero') && isScaledToZero(autoscaler);
    const findings = wasAtZero ? [scaleFound, zeroFinding(current)] : [scaleFound];
    const plan = sizeWithoutMetrics(autoscaler, current, wasAtZero);
    if (plan !== undefined) return this.resize(autoscaler, target, plan, { findings }, context);

    const { wanted, finding, failure = '', statuses } = await this.metrics.judge(autoscaler, target.scale);
    const measured = { currentReplicas: current, currentMetrics: [...statuses] };
    const report: Report = { findings: [...findings, finding], status: measured };
    if (wanted === undefined) {
      this.events.event(autoscaler, 'Warning', 'FailedComputeMetricsReplicas', failure);
      return report;
    }
    const size = sizeFromMetrics(autoscaler, current, wanted, history, this.clock.now());
    const isSteady =
      failure === '' &&
      size.replicas === current &&
      isFinal(size, wanted.replicas, history) &&
      this.hasSteadyMetrics(autoscaler);
    return { ...(await this.resize(autoscaler, target, size, report, context)), isSteady };
  }

  /** Other metrics come from outside of the cluster. */
  private hasSteadyMetrics({ metadata, spec: { metrics = [] } }: HorizontalPodAutoscaler): boolean {
    const now = this.clock.now();
    return (
      metrics.every(({ type }) => type === 'Resource' || type === 'ContainerResource') &&
      !this.pods.list(metadata.namespace).some((pod) => isInitializing(pod, now))
    );
  }

  private async findTarget(autoscaler: HorizontalPodAutoscaler): Promise<ScaleTarget | MetricError> {
    try {
      return await this.targets.find(autoscaler.spec.scaleTargetRef, keyOf(autoscaler).namespace);
    } catch (error) {
      if (!(error instanceof MetricError)) throw error;
      this.events.event(autoscaler, 'Warning', 'FailedGetScale', error.message);
      return error;
    }
  }

  private historyOf(autoscaler: HorizontalPodAutoscaler, current: number): ScalingHistory {
    const id = keyText(keyOf(autoscaler));
    return this.histories.getOrInsertComputed(id, () => new ScalingHistory(current, this.clock.now()));
  }

  /** Carries a plan out; `report` is what is known before. */
  private async resize(
    autoscaler: HorizontalPodAutoscaler,
    target: ScaleTarget,
    { replicas, reason, findings: planned }: SizePlan,
    report: Report,
    { api, signal }: ReconcileContext,
  ): Promise<Report> {
    const currentReplicas = target.scale.spec.replicas ?? 0;
    const findings = [...report.findings, ...planned];
    const status = { currentMetrics: undefined, ...report.status, currentReplicas };
    if (replicas === currentReplicas || signal.aborted) {
      return { findings, status: { ...status, desiredReplicas: currentReplicas } };
    }
    const zero = this.release.has('HPAScaleToZero') ? [zeroFinding(replicas)] : [];
    // Before the scale: if this write were lost after it, the target would count as paused for ever.
    const written = replicas === 0 ? await this.writeStatus(autoscaler, { findings: zero }, { api }) : undefined;
    const what = `New size: ${replicas}; reason: ${reason}`;
    try {
      await this.targets.rescale(target, replicas, api);
    } catch (error) {
      const text = errorMessage(error);
      this.events.event(autoscaler, 'Warning', 'FailedRescale', `${what}; error: ${text}`);
      const message = `the HPA controller was unable to update the target scale: ${text}`;
      const failed = { type: 'AbleToScale', status: 'False', reason: 'FailedUpdateScale', message };
      return { findings: [...findings, failed, ...(written ? zero : [])], status, written };
    }
    this.events.event(autoscaler, 'Normal', 'SuccessfulRescale', what);
    this.remember(autoscaler, currentReplicas, replicas);
    const message = `the HPA controller was able to update the target scale to ${replicas}`;
    const resized = { type: 'AbleToScale', status: 'True', reason: 'SucceededRescale', message };
    const lastScaleTime = formatTime(this.clock.now());
    return {
      findings: [...findings, resized, ...zero],
      written,
      status: { ...status, desiredReplicas: replicas, lastScaleTime },
    };
  }

  private remember(autoscaler: HorizontalPodAutoscaler, from: number, to: number): void {
    const { behavior } = autoscaler.spec;
    if (behavior === undefined) return;
    this.historyOf(autoscaler, from).rescaled(from, to, this.clock.now(), longestPeriod(behavior));
  }

  private async writeStatus(
    autoscaler: HorizontalPodAutoscaler,
    { findings, status: changes }: Report,
    { api }: Pick<ReconcileContext, 'api'>,
  ): Promise<HorizontalPodAutoscaler> {
    const observed = this.release.has('HPAGeneration') && { observedGeneration: autoscaler.metadata.generation };
    const now = this.clock.now();
    const conditions = findings.reduce(
      (all, finding) => withCondition(all, { ...finding, ...observed }, now),
      autoscaler.status.conditions ?? [],
    );
    const status = { ...autoscaler.status, ...changes, ...observed, conditions };
    if (semanticEqual(status, autoscaler.status)) return autoscaler;
    try {
      return await api.updateStatus(HorizontalPodAutoscaler, { ...autoscaler, status });
    } catch (error) {
      const message = errorMessage(error);
      this.events.event(autoscaler, 'Warning', 'FailedUpdateStatus', message);
      throw error;
    }
  }
}
