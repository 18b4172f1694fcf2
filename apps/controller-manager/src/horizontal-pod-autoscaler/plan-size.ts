import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerCondition,
  HPAScalingRules,
  MetricStatus,
} from '@orrery/api/objects';
import { Quantity } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import { type Evaluation, EvaluationError } from './evaluate-metric.ts';
import { limited, type ScalingBounds, stabilized } from './limit-replicas.ts';
import type { Tolerance } from './propose-replicas.ts';
import type { ScalingHistory } from './scaling-history.ts';

const toleranceDefault = 0.1;

/** A condition without its time. */
export type Finding = Omit<HorizontalPodAutoscalerCondition, 'lastTransitionTime'>;

/** What is to become of the size of a target. */
export interface SizePlan {
  readonly replicas: number;
  /** Why it changes; for the event. */
  readonly reason: string;
  readonly findings: readonly Finding[];
}

/** The number of pods that all metrics together ask for; `undefined` where that is not known, so that nothing may change. */
export interface MetricsVerdict {
  readonly wanted?: { readonly replicas: number; readonly metric: string };
  readonly statuses: readonly MetricStatus[];
  readonly finding: Finding;
  /** What has failed, if anything. */
  readonly failure?: string;
}

/** Where no metric decides: the target is switched off, or is out of its bounds. */
export function sizeWithoutMetrics(
  { spec }: HorizontalPodAutoscaler,
  current: number,
  mayLeaveZero = false,
): SizePlan | undefined {
  const { minReplicas = 1, maxReplicas } = spec;
  if (current === 0 && !mayLeaveZero) {
    const message = 'scaling is disabled since the replica count of the target is zero';
    const finding = { type: 'ScalingActive', status: 'False', reason: 'ScalingDisabled', message };
    return { replicas: 0, reason: '', findings: [finding] };
  }
  if (current > maxReplicas) {
    return { replicas: maxReplicas, reason: 'Current number of replicas above Spec.MaxReplicas', findings: [] };
  }
  if (current < minReplicas) {
    return { replicas: minReplicas, reason: 'Current number of replicas below Spec.MinReplicas', findings: [] };
  }
  return undefined;
}

/** The metric that asks for most pods decides. While one is missing, the others may add pods, but take none away. */
export function judgeMetrics(results: readonly (Evaluation | EvaluationError)[], current: number): MetricsVerdict {
  const failed = results.filter((result) => result instanceof EvaluationError);
  const evaluated = results.filter((result): result is Evaluation => !(result instanceof EvaluationError));
  const statuses = results.map((result) => (result instanceof EvaluationError ? { type: '' } : result.status));
  const [first] = failed;
  const failure =
    first && `invalid metrics (${failed.length} invalid out of ${results.length}), first error is: ${first.message}`;
  const highest = evaluated.reduce<Evaluation | undefined>(
    (most, one) => (most === undefined || one.replicas > most.replicas ? one : most),
    undefined,
  );
  if (first !== undefined && (highest === undefined || highest.replicas < current)) {
    const message = `the HPA was unable to compute the replica count: ${first.detail}`;
    return { statuses, failure, finding: { type: 'ScalingActive', status: 'False', reason: first.reason, message } };
  }
  const { replicas = current, name: metric = '' } = highest ?? {};
  const message = `the HPA was able to successfully calculate a replica count from ${metric}`;
  const finding = { type: 'ScalingActive', status: 'True', reason: 'ValidMetricFound', message };
  return { wanted: { replicas, metric }, statuses, failure, finding };
}

/** What metrics ask for, made steady and kept within bounds. */
export function sizeFromMetrics(
  { spec }: HorizontalPodAutoscaler,
  current: number,
  { replicas, metric }: NonNullable<MetricsVerdict['wanted']>,
  history: ScalingHistory,
  now: Milliseconds,
): SizePlan {
  const bounds: ScalingBounds = { current, min: spec.minReplicas ?? 1, max: spec.maxReplicas, behavior: spec.behavior };
  const steady = stabilized(replicas, bounds, history, now);
  const size = limited(steady.replicas, bounds, history, now);
  const isSteadied = steady.replicas !== replicas;
  const isLimited = size.replicas !== steady.replicas;
  return {
    replicas: size.replicas,
    reason: replicas > current ? `${metric} above target` : replicas < current ? 'All metrics below target' : '',
    findings: [
      {
        type: 'AbleToScale',
        status: 'True',
        reason: isSteadied ? steady.reason : 'ReadyForNewScale',
        message: isSteadied ? steady.message : 'recommended size matches current size',
      },
      { type: 'ScalingLimited', status: isLimited ? 'True' : 'False', reason: size.reason, message: size.message },
    ],
  };
}

/** Whether the same metrics lead to this plan at any later time: no stabilization window or scaling policy holds a change back. */
export function isFinal({ findings }: SizePlan, wanted: number, history: ScalingHistory): boolean {
  const isSlowed = findings.some(({ reason }) => reason === 'ScaleUpLimit' || reason === 'ScaleDownLimit');
  return !isSlowed && history.after(Number.NEGATIVE_INFINITY).every((replicas) => replicas === wanted);
}

export function toleranceOf({ spec: { behavior } }: HorizontalPodAutoscaler): Tolerance {
  const of = (rules: HPAScalingRules | undefined) =>
    rules?.tolerance === undefined ? toleranceDefault : Quantity.parse(rules.tolerance).toFloat();
  return { up: of(behavior?.scaleUp), down: of(behavior?.scaleDown) };
}
