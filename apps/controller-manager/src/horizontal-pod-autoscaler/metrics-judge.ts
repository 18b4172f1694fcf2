import {
  type HorizontalPodAutoscaler,
  keyOf,
  keyText,
  type LabelMatcher,
  type ObjectKey,
  type Pod,
  parseLabelSelector,
  type Scale,
  SelectorError,
} from '@orrery/api/objects';
import type { EventRecorder, Informers } from '@orrery/client';
import { SelectedPods } from '@orrery/controller';
import type { Clock } from '@orrery/runtime';
import { type Evaluation, EvaluationError, evaluateMetric, type MeasuredTarget } from './evaluate-metric.ts';
import type { MetricsReader } from './metrics-reader.ts';
import { judgeMetrics, type MetricsVerdict, toleranceOf } from './plan-size.ts';

/** Reads the metrics of autoscalers and says how many pods they ask for; the events tell what stands in the way. */
export class MetricsJudge {
  private readonly pods: SelectedPods;
  /** Which pods each autoscaler sizes, by namespace and key: pods with two would be pulled both ways. */
  private readonly selectors = new Map<string, Map<string, LabelMatcher>>();

  constructor(
    informers: Informers,
    private readonly reader: MetricsReader,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
  ) {
    this.pods = new SelectedPods(informers);
  }

  forget(key: ObjectKey): void {
    const selectors = this.selectors.get(key.namespace);
    selectors?.delete(keyText(key));
    if (selectors?.size === 0) this.selectors.delete(key.namespace);
  }

  async judge(autoscaler: HorizontalPodAutoscaler, { spec, status }: Scale): Promise<MetricsVerdict> {
    const { namespace } = keyOf(autoscaler);
    const selector = status?.selector ?? '';
    const pods = this.podsOf(autoscaler, selector);
    if (!Array.isArray(pods)) return pods;
    const wanted = spec.replicas ?? 0;
    const target: MeasuredTarget = {
      namespace,
      selector,
      pods,
      wanted,
      existing: status?.replicas ?? 0,
      tolerance: toleranceOf(autoscaler),
      now: this.clock.now(),
    };
    const results: (Evaluation | EvaluationError)[] = [];
    for (const metric of autoscaler.spec.metrics ?? []) {
      const result = await evaluateMetric(metric, target, this.reader).catch(evaluationError);
      if (result instanceof EvaluationError) this.events.event(autoscaler, 'Warning', result.reason, result.detail);
      results.push(result);
    }
    return judgeMetrics(results, wanted);
  }

  private podsOf(autoscaler: HorizontalPodAutoscaler, selector: string): Pod[] | MetricsVerdict {
    if (selector === '') {
      const message = "the HPA target's scale is missing a selector";
      return this.withoutPods(autoscaler, 'SelectorRequired', 'selector is required', message);
    }
    const matcher = matcherOf(selector);
    if (typeof matcher === 'string') {
      const text = `couldn't convert selector into a corresponding internal selector object: ${matcher}`;
      return this.withoutPods(autoscaler, 'InvalidSelector', text);
    }
    const key = keyOf(autoscaler);
    const selectors = this.selectors.getOrInsertComputed(key.namespace, () => new Map()).set(keyText(key), matcher);
    const pods = this.pods.matching(key.namespace, matcher);
    const rivals = autoscalersOf(pods, selectors);
    if (rivals.length <= 1) return pods;
    const text = `pods by selector ${selector} are controlled by multiple HPAs: [${rivals.join(' ')}]`;
    return this.withoutPods(autoscaler, 'AmbiguousSelector', text);
  }

  private withoutPods(
    autoscaler: HorizontalPodAutoscaler,
    event: string,
    failure: string,
    message: string = failure,
  ): MetricsVerdict {
    this.events.event(autoscaler, 'Warning', event, failure);
    const reason = event === 'SelectorRequired' ? 'InvalidSelector' : event;
    return { statuses: [], failure, finding: { type: 'ScalingActive', status: 'False', reason, message } };
  }
}

function autoscalersOf(pods: readonly Pod[], selectors: ReadonlyMap<string, LabelMatcher>): string[] {
  const concerned = [...selectors].filter(([, matcher]) =>
    pods.some(({ metadata }) => matcher.matches(metadata.labels)),
  );
  return concerned.map(([key]) => key).sort();
}

/** The matcher, or what is wrong with the text. */
function matcherOf(selector: string): LabelMatcher | string {
  try {
    return parseLabelSelector(selector);
  } catch (error) {
    if (error instanceof SelectorError) return error.message;
    throw error;
  }
}

function evaluationError(error: unknown): EvaluationError {
  if (error instanceof EvaluationError) return error;
  throw error;
}
