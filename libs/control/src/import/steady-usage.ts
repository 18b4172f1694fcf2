import {
  type Container,
  type Deployment,
  type HorizontalPodAutoscaler,
  isSidecar,
  type Pod,
  Quantity,
  SimulatedPodRule,
} from '@orrery/api/objects';
import { type ImportedObjects, objectsOf } from './imported-object.ts';
import type { Placeholder } from './placeholders.ts';

/** An HPA's target for a resource, of whole pods or of one container. */
interface ResourceTarget {
  readonly name: string;
  readonly container?: string;
  readonly target: { readonly averageUtilization?: number; readonly averageValue?: string | number };
}

/** SimulatedPodRules that put autoscaled pods at their HPA's target. With the default usage, the copy would scale them down. */
export function steadyUsageRules(objects: ImportedObjects): Placeholder[] {
  const autoscalers = objectsOf<HorizontalPodAutoscaler>(objects, 'autoscaling/horizontalpodautoscalers');
  const pods = objectsOf<Pod>(objects, 'core/pods');
  return autoscalers.flatMap((autoscaler) => rulesFor(autoscaler, objects, pods));
}

function rulesFor(
  { metadata: { namespace, name }, spec }: HorizontalPodAutoscaler,
  objects: ImportedObjects,
  pods: readonly Pod[],
): Placeholder[] {
  const owner = { kind: spec.scaleTargetRef.kind, name: spec.scaleTargetRef.name };
  const workload = objects.get(`/registry/apps/${owner.kind.toLowerCase()}s/${namespace}/${owner.name}`) as
    | Deployment
    | undefined;
  const targets = (spec.metrics ?? []).flatMap<ResourceTarget>((one) => one.resource ?? one.containerResource ?? []);
  // One metric at its target is enough: an HPA follows the one that asks for most.
  const metric = targets.find((one) => one.name === 'cpu') ?? targets.find((one) => one.name === 'memory');
  if (metric === undefined) return [];
  const { containers = [], initContainers = [] } = (workload && podSpecOf(workload, pods)) ?? {};
  const running = [...containers, ...initContainers.filter(isSidecar)];
  const measured = running.filter((one) => metric.container === undefined || one.name === metric.container);
  return measured.map((container) => ({
    apiVersion: `${SimulatedPodRule.group}/${SimulatedPodRule.version}`,
    kind: 'SimulatedPodRule',
    // Rules merge in name order, and the user's must win.
    metadata: { name: `0-imported.${namespace}.${name}.${container.name}` },
    spec: {
      match: { namespace, owner, container: container.name },
      usage: usageAt(metric, container, measured.length),
    },
  }));
}

/** A pod has what its template may lack: requests from its limits or a LimitRange, and injected sidecars. */
function podSpecOf({ metadata: { namespace }, spec }: Deployment, pods: readonly Pod[]) {
  const labels = Object.entries(spec?.template.metadata?.labels ?? {});
  const pod = pods.find(
    ({ metadata, status }) =>
      metadata.namespace === namespace &&
      status?.phase === 'Running' &&
      labels.every(([name, value]) => metadata.labels?.[name] === value),
  );
  return pod?.spec ?? spec?.template.spec;
}

/** Rounded down, because usage above the target would add replicas without end. */
function usageAt({ name, target }: ResourceTarget, { resources }: Container, containerCount: number): object {
  const milli = (amount: string | number = 0) => Quantity.parse(amount).milliValue();
  const wanted =
    target.averageUtilization === undefined
      ? milli(target.averageValue) / containerCount
      : (milli(resources?.requests?.[name]) * target.averageUtilization) / 100;
  const used = Math.min(wanted, milli(resources?.limits?.[name]) || wanted);
  return name === 'cpu' ? { cpu: `${Math.floor(used)}m` } : { memory: String(Math.floor(used / 1000)) };
}
