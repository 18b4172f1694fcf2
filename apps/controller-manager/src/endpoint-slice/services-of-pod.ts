import { keyOf, labelSetMatcher, type ObjectKey, type Pod, Service } from '@orrery/api/objects';
import type { Informers } from '@orrery/client';
import { labelId, type SelectedPods } from '@orrery/controller';

const selectorIndex = 'first label of the selector';

/** The service has endpoints of ours: it selects pods, and is no alias of another name. */
export function hasEndpoints({ spec }: Service): boolean {
  return spec.type !== 'ExternalName' && Object.keys(spec.selector ?? {}).length > 0;
}

/** Keys of the services that a pod is an endpoint of. Looks at services that demand one of its labels only. */
export function servicesOfPod(pod: Pod, informers: Informers): ObjectKey[] {
  if (!hasAddress(pod)) return [];
  const { namespace = '', labels = {} } = pod.metadata;
  const { lister } = informers.for(Service, { indexes: { [selectorIndex]: firstSelectorLabel } });
  return Object.entries(labels)
    .flatMap(([name, value]) => lister.byIndex(selectorIndex, labelId(namespace, name, value)))
    .filter(({ spec }) => labelSetMatcher(spec.selector).matches(labels))
    .map(keyOf);
}

/** Pods in the service's namespace that it selects and that have an IP address, by name. */
export function podsOfService({ metadata, spec }: Service, pods: SelectedPods): Pod[] {
  return pods
    .of(metadata.namespace ?? '', { matchLabels: spec.selector })
    .filter(hasAddress)
    .sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
}

/** Most changes of a starting pod come before it has one, and concern no Service. */
function hasAddress({ status }: Pod): boolean {
  return Boolean(status.podIP) || (status.podIPs ?? []).length > 0;
}

function firstSelectorLabel(service: Service): string[] {
  const [label] = hasEndpoints(service) ? Object.entries(service.spec.selector ?? {}) : [];
  return label === undefined ? [] : [labelId(service.metadata.namespace ?? '', ...label)];
}
