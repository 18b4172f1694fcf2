import { type Container, type Deployment, isPodTerminal, type Pod, type Service, sidecarsOf } from '@orrery/api';
import type { LocalPodAccess } from '@orrery/service';
import type { ObjectCache } from '../cache/object-cache.ts';

type Template = Deployment['spec']['template'];

/** The resources of `apps` with a pod template. */
export const workloadResources = ['deployments', 'statefulsets', 'daemonsets', 'replicasets'];

/** Whether a local binary serves the Service, or is about to: its pods decide, and while it has none, the workloads that would create them. */
export function selectsLocalPods(service: Service, cache: ObjectCache, localPods: LocalPodAccess): boolean {
  if (!localPods.hasMappings) return false;
  const { namespace = '' } = service.metadata;
  const isLocal = (pod: Template) => servers(pod).some(({ image = '' }) => localPods.isMapped(image));
  const pods = namespacedObjects<Pod>(cache, '', 'pods', namespace).filter(
    (pod) => selects(service, pod) && !isPodTerminal(pod),
  );
  if (pods.some(isLocal)) return true;
  if (pods.some((pod) => pod.metadata.deletionTimestamp === undefined)) return false;
  return workloadsIn(cache, namespace).some(
    ({ spec: { template } }) => selects(service, template) && isLocal(template),
  );
}

/** Compares only labels. A Service without a selector selects nothing. */
export function selects(service: Service | undefined, pod: Template): boolean {
  const selector = Object.entries(service?.spec.selector ?? {});
  return selector.length > 0 && selector.every(([key, value]) => pod.metadata?.labels?.[key] === value);
}

export function workloadsIn(cache: ObjectCache, namespace: string): Deployment[] {
  return (
    workloadResources
      .flatMap((resource) => namespacedObjects<Deployment>(cache, 'apps', resource, namespace))
      // The ReplicaSets of a Deployment keep its old templates.
      .filter((workload) => !workload.metadata.ownerReferences?.some(({ kind }) => kind === 'Deployment'))
  );
}

export function namespacedObjects<T>(cache: ObjectCache, group: string, resource: string, namespace: string): T[] {
  return cache
    .resource(group, resource)
    .range(`/registry/${group || 'core'}/${resource}/${namespace}/`)
    .map(({ object }) => object as T);
}

/** Other init containers have exited before the pod serves. */
export function servers({ spec }: Template): Container[] {
  return [...(spec?.containers ?? []), ...sidecarsOf(spec)];
}
