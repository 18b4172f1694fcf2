import type { PodSpec } from '../../generated/kinds.ts';
import { Quantity } from '../../quantity/quantity.ts';
import { isHugePages, isOvercommitAllowed, isPodLevelResource } from '../resource-amounts/resource-names.ts';
import { aggregateContainers } from './container-requests.ts';

/** What a pod as a whole asks for follows from its containers, where it says something but not everything (KEP-2837). */
export function defaultPodResources(spec: PodSpec): void {
  const { resources } = spec;
  if (!resources) return;
  const saysLimits = Object.keys(resources.limits ?? {}).length > 0;
  const saysRequests = Object.keys(resources.requests ?? {}).length > 0;
  if (!saysLimits && !saysRequests) return;
  const requested = new Set(Object.keys(resources.requests ?? {}));
  const limits = aggregateContainers(spec, 'limits');
  resources.limits = filledIn(resources.limits, limits, (name) => isHugePages(name) && !requested.has(name));
  if (Object.keys(resources.limits ?? {}).length > 0) defaultRequests(spec, resources);
  for (const list of ['limits', 'requests'] as const) if (resources[list] === undefined) delete resources[list];
}

/** With PodLevelResourcesFixDefaulting, after admission: requests need no limit to be defaulted, and a resource that all containers limit gets one. */
export function completePodResources(spec: PodSpec): void {
  const { resources, containers = [], initContainers = [] } = spec;
  if (!resources || Object.keys({ ...resources.requests, ...resources.limits }).length === 0) return;
  defaultPodResources(spec);
  defaultRequests(spec, resources);
  for (const [name, total] of aggregateContainers(spec, 'limits')) {
    if (!isCountable(name) || ![...containers, ...initContainers].every((one) => one.resources?.limits?.[name]))
      continue;
    const request = Quantity.tryParse(resources.requests?.[name] ?? '') ?? total;
    resources.limits = { [name]: (request.compare(total) > 0 ? request : total).toString(), ...resources.limits };
  }
}

/** What the containers ask for together; else, as for a container, the limit. */
function defaultRequests(spec: PodSpec, resources: NonNullable<PodSpec['resources']>): void {
  const asked = filledIn(resources.requests, aggregateContainers(spec, 'requests'), isCountable);
  const limits = Object.entries(resources.limits ?? {}).filter(([name]) => isPodLevelResource(name));
  resources.requests = { ...Object.fromEntries(limits), ...asked };
}

function isCountable(name: string): boolean {
  return isPodLevelResource(name) && isOvercommitAllowed(name);
}

function filledIn(
  given: Record<string, string> | undefined,
  totals: ReadonlyMap<string, Quantity>,
  applies: (name: string) => boolean,
): Record<string, string> | undefined {
  const added = [...totals].filter(([name]) => given?.[name] === undefined && applies(name));
  if (added.length === 0) return given;
  return { ...given, ...Object.fromEntries(added.map(([name, amount]) => [name, amount.toString()])) };
}
