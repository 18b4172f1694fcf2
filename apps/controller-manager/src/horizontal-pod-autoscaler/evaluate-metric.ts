import {
  type LabelSelector,
  type MetricSpec,
  type MetricStatus,
  type MetricTarget,
  type MetricValueStatus,
  Quantity,
} from '@orrery/api/objects';
import { selectorText } from '../pod-control/selector-text.ts';
import { explained, MetricError } from './metric-error.ts';
import type { MetricsReader } from './metrics-reader.ts';
import { requestsOfPods } from './pod-requests.ts';
import {
  averageTarget,
  type Proposal,
  proposeFromPods,
  proposeFromShare,
  proposeFromTotal,
  type ScaledPods,
  utilizationTarget,
} from './propose-replicas.ts';

/** Whose pods are measured. */
export interface MeasuredTarget extends ScaledPods {
  readonly namespace: string;
  /** As the target's scale has it. */
  readonly selector: string;
}

/** What one metric of an autoscaler says. */
export interface Evaluation {
  readonly replicas: number;
  /** The metric in the words of events: `cpu resource utilization (percentage of request)`. */
  readonly name: string;
  readonly status: MetricStatus;
}

/** A metric could not be evaluated. */
export class EvaluationError extends Error {
  override readonly name = 'EvaluationError';
  constructor(
    /** Of the event and of the condition: `FailedGetResourceMetric`. */
    readonly reason: string,
    /** What these say; the message itself is longer. */
    readonly detail: string,
    message: string,
  ) {
    super(message);
  }
}

/** One metric, and how its failures are told. */
interface Source {
  readonly reason: string;
  readonly purpose: string;
  evaluate(): Promise<Evaluation>;
}

/** The number of pods that one metric asks for. Rejects with `EvaluationError`. */
export async function evaluateMetric(
  metric: MetricSpec,
  target: MeasuredTarget,
  reader: MetricsReader,
): Promise<Evaluation> {
  const { reason, purpose, evaluate } = sourceOf(metric, target, reader);
  try {
    return await evaluate();
  } catch (error) {
    if (!(error instanceof MetricError)) throw error;
    throw new EvaluationError(reason, error.message, `${purpose}: ${error.message}`);
  }
}

function sourceOf(metric: MetricSpec, target: MeasuredTarget, reader: MetricsReader): Source {
  const { resource, containerResource, pods, object, external, type } = metric;
  if (resource !== undefined) return resourceSource(resource, target, reader);
  if (containerResource !== undefined) return containerSource(containerResource, target, reader);
  if (pods !== undefined) return podsSource(pods, target, reader);
  if (object !== undefined) return objectSource(object, target, reader);
  if (external !== undefined) return externalSource(external, target, reader);
  const text = `unknown metric source type "${type}"`;
  throw new EvaluationError('InvalidMetricSourceType', text, text);
}

function resourceSource(
  { name, target: wanted }: NonNullable<MetricSpec['resource']>,
  target: MeasuredTarget,
  reader: MetricsReader,
): Source {
  return {
    reason: 'FailedGetResourceMetric',
    purpose: `failed to get ${name} resource metric value`,
    evaluate: async () => {
      const { replicas, current } = await resourceProposal(name, undefined, wanted, target, reader);
      return {
        replicas,
        name: resourceText(name, wanted, ''),
        status: { type: 'Resource', resource: { name, current } },
      };
    },
  };
}

function containerSource(
  { name, container, target: wanted }: NonNullable<MetricSpec['containerResource']>,
  target: MeasuredTarget,
  reader: MetricsReader,
): Source {
  return {
    reason: 'FailedGetContainerResourceMetric',
    purpose: `failed to get ${container} container metric value`,
    evaluate: async () => {
      const { replicas, current } = await resourceProposal(name, container, wanted, target, reader);
      const status = { type: 'ContainerResource', containerResource: { name, container, current } };
      return { replicas, name: resourceText(name, wanted, 'container '), status };
    },
  };
}

function podsSource(
  { metric, target: wanted }: NonNullable<MetricSpec['pods']>,
  target: MeasuredTarget,
  reader: MetricsReader,
): Source {
  return {
    reason: 'FailedGetPodsMetric',
    purpose: 'failed to get pods metric value',
    evaluate: async () => {
      const { namespace, selector } = target;
      const metrics = await explained(`unable to get metric ${metric.name}`, () =>
        reader.podMetric(metric.name, namespace, selector, metric.selector),
      );
      const average = milliOf(wanted.averageValue);
      const { replicas, usage } = proposeFromPods(metrics, target, false, () => averageTarget(average));
      const current = { averageValue: quantityText(usage) };
      return { replicas, name: `pods metric ${metric.name}`, status: { type: 'Pods', pods: { metric, current } } };
    },
  };
}

function objectSource(
  { metric, describedObject, target: wanted }: NonNullable<MetricSpec['object']>,
  target: MeasuredTarget,
  reader: MetricsReader,
): Source {
  const { namespace } = target;
  const isShared = wanted.averageValue !== undefined && wanted.type === 'AverageValue';
  const { kind, name } = describedObject;
  return {
    reason: 'FailedGetObjectMetric',
    purpose: `failed to get object metric value${isShared ? `: failed to get ${metric.name} object metric` : ''}`,
    evaluate: async () => {
      const total = await reader
        .objectMetric(metric.name, namespace, describedObject, metric.selector)
        .catch((error) => {
          throw new MetricError(
            `unable to get metric ${metric.name}: ${error.message} on ${kind} ${namespace}/${name}`,
          );
        });
      const { replicas, current } = totalProposal(total, isShared, wanted, target);
      return {
        replicas,
        name: isShared ? externalText(metric) : `${kind} metric ${metric.name}`,
        status: { type: 'Object', object: { describedObject, metric, current } },
      };
    },
  };
}

function externalSource(
  { metric, target: wanted }: NonNullable<MetricSpec['external']>,
  target: MeasuredTarget,
  reader: MetricsReader,
): Source {
  const { name, selector } = metric;
  const { namespace } = target;
  const isShared = wanted.averageValue !== undefined;
  return {
    reason: 'FailedGetExternalMetric',
    purpose: `failed to get ${name} external metric value: failed to get ${isShared ? `${name} external metric` : `external metric ${name}`}`,
    evaluate: async () => {
      const purpose = `unable to get external metric ${namespace}/${name}/${selectorText(selector)}`;
      const total = await explained(purpose, () => reader.externalMetric(name, namespace, selector));
      const { replicas, current } = totalProposal(total, isShared, wanted, target);
      return { replicas, name: externalText(metric), status: { type: 'External', external: { metric, current } } };
    },
  };
}

interface ResourceProposal {
  readonly replicas: number;
  readonly current: MetricValueStatus;
}

function resourceProposal(
  resource: string,
  container: string | undefined,
  wanted: MetricTarget,
  target: MeasuredTarget,
  reader: MetricsReader,
): Promise<ResourceProposal> {
  const { averageValue, averageUtilization = 0 } = wanted;
  const purpose = `failed to get ${resource} ${averageValue === undefined ? 'utilization' : 'usage'}`;
  return explained(purpose, async () => {
    const metrics = await explained(`unable to get metrics for resource ${resource}`, () =>
      reader.podUsage(resource, target.namespace, target.selector, container),
    );
    const { replicas, usage, utilization }: Proposal = proposeFromPods(metrics, target, resource === 'cpu', () =>
      averageValue === undefined
        ? utilizationTarget(requestsOfPods(target.pods, resource, container), averageUtilization)
        : averageTarget(milliOf(averageValue)),
    );
    const amount = Quantity.ofMilli(usage, resource === 'memory' ? 'binarySI' : 'decimalSI').toString();
    return {
      replicas,
      current: { averageValue: amount, ...(utilization !== undefined && { averageUtilization: utilization }) },
    };
  });
}

/** `isShared`: the metric is to have so much for each pod. */
function totalProposal(
  total: number,
  isShared: boolean,
  wanted: MetricTarget,
  target: MeasuredTarget,
): ResourceProposal {
  if (isShared) {
    const { replicas, usage } = proposeFromShare(total, milliOf(wanted.averageValue), target);
    return { replicas, current: { averageValue: quantityText(usage) } };
  }
  const { replicas, usage } = proposeFromTotal(total, milliOf(wanted.value), target);
  return { replicas, current: { value: quantityText(usage) } };
}

function resourceText(name: string, { averageValue }: MetricTarget, of: string): string {
  return averageValue === undefined ? `${name} ${of}resource utilization (percentage of request)` : `${name} resource`;
}

function externalText({ name, selector }: { readonly name: string; readonly selector?: LabelSelector }): string {
  return `external metric ${name}(${selectorText(selector)})`;
}

function milliOf(amount: string | undefined): number {
  return Quantity.parse(amount ?? '0').milliValue();
}

function quantityText(milli: number): string {
  return Quantity.ofMilli(milli).toString();
}
