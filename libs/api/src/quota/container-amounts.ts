import type { Container, ContainerStatus, Pod } from '../generated/kinds.ts';
import { isSidecar } from '../status/pod-predicates.ts';

/** How amounts of resources are represented: exact quantities for quotas, plain numbers in the scheduler. */
export interface AmountArithmetic<T> {
  readonly none: T;
  parse(list: Readonly<Record<string, string>> | undefined): T;
  add(a: T, b: T): T;
  /** The larger of each resource. */
  max(a: T, b: T): T;
}

/** The sum of a pod's containers and sidecars or, where larger, the peak of an init container beside the sidecars before it. */
export function sumOfContainers<T>(
  { spec }: Pod,
  { none, add, max }: AmountArithmetic<T>,
  of: (container: Container) => T,
): T {
  let running = none;
  for (const container of spec.containers ?? []) running = add(running, of(container));
  if (!spec.initContainers?.length) return running;
  let sidecars = none;
  let starting = none;
  for (const container of spec.initContainers) {
    const amount = of(container);
    if (isSidecar(container)) {
      sidecars = add(sidecars, amount);
      running = add(running, amount);
      starting = max(starting, sidecars);
    } else {
      starting = max(starting, add(sidecars, amount));
    }
  }
  return max(running, starting);
}

/**
 * A container's requests or limits during a resize, as upstream's `UseStatusResources` counts them: the larger of spec and status, and only the
 * status if the resize is infeasible. A status counts only if it reports resources, and never for an init container that is not a sidecar.
 */
export function amountsInUse<T>(
  pod: Pod,
  field: 'requests' | 'limits',
  { parse, max }: AmountArithmetic<T>,
): (container: Container) => T {
  const statuses = byName(pod.status?.containerStatuses);
  const sidecarStatuses = byName(pod.status?.initContainerStatuses);
  const isInfeasible = isResizeInfeasible(pod);
  return ({ name, resources, restartPolicy }) => {
    const status = statuses?.get(name) ?? (isSidecar({ restartPolicy }) ? sidecarStatuses?.get(name) : undefined);
    if (status?.resources === undefined) return parse(resources?.[field]);
    const actuated = parse(status.resources[field]);
    const actual = field === 'requests' ? max(actuated, parse(status.allocatedResources)) : actuated;
    return isInfeasible ? actual : max(parse(resources?.[field]), actual);
  };
}

function byName(statuses: readonly ContainerStatus[] | undefined): Map<string, ContainerStatus> | undefined {
  return statuses && new Map(statuses.map((status) => [status.name, status]));
}

function isResizeInfeasible({ status }: Pod): boolean {
  return (status?.conditions ?? []).some(({ type, reason }) => type === 'PodResizePending' && reason === 'Infeasible');
}
