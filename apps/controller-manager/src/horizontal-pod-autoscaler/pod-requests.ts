import { type Pod, podSpecRequests, Quantity, sidecarsOf } from '@orrery/api/objects';
import { MetricError } from './metric-error.ts';

/** What each pod requests of a resource, in thousandths, by the pod's name. `container`: of that one only. Throws `MetricError` where a request is missing. */
export function requestsOfPods(
  pods: readonly Pod[],
  resource: string,
  container: string | undefined,
): ReadonlyMap<string, number> {
  return new Map(pods.map((pod) => [pod.metadata.name, requestOf(pod, resource, container)]));
}

function requestOf(pod: Pod, resource: string, container: string | undefined): number {
  const hasPodRequests = Object.keys(pod.spec.resources?.requests ?? {}).length > 0;
  if (container !== undefined || !hasPodRequests) return requestOfContainers(pod, resource, container);
  const request = podSpecRequests(pod).get(resource);
  if (request !== undefined) return request.milliValue();
  throw new MetricError(`missing pod-level request for ${resource} in Pod ${pod.metadata.name}`);
}

function requestOfContainers({ metadata, spec }: Pod, resource: string, container: string | undefined): number {
  const counted = [...spec.containers, ...sidecarsOf(spec)].filter(
    ({ name }) => container === undefined || name === container,
  );
  if (container !== undefined && counted.length === 0) {
    throw new MetricError(`container ${container} not found in Pod ${metadata.name}`);
  }
  let sum = 0;
  for (const { name, resources } of counted) {
    const request = resources?.requests?.[resource];
    if (request === undefined) {
      throw new MetricError(`missing request for ${resource} in container ${name} of Pod ${metadata.name}`);
    }
    sum += Quantity.parse(request).milliValue();
  }
  return sum;
}
