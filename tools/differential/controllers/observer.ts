import { type ApiObject, type Event, resourceType } from '@orrery/api/objects';
import type { Informers } from '@orrery/client';
import type { Clock } from '@orrery/runtime';

const observedResources = {
  '': 'namespaces nodes pods replicationcontrollers services endpoints configmaps secrets serviceaccounts resourcequotas persistentvolumes persistentvolumeclaims events',
  apps: 'deployments replicasets statefulsets daemonsets controllerrevisions',
  batch: 'jobs cronjobs',
  policy: 'poddisruptionbudgets',
  'discovery.k8s.io': 'endpointslices',
  'storage.k8s.io': 'volumeattachments',
  'rbac.authorization.k8s.io': 'clusterroles',
};

/** What one scenario has in the cluster. */
export interface Observed {
  /** By uid. */
  readonly objects: Map<string, ApiObject>;
  /** The template hashes and scheduled minutes in the names of its objects, in order of appearance. */
  readonly suffixes: Set<string>;
  changedAt: number;
}

/** Watches the cluster, and sorts its objects by scenario. */
export class Observer {
  private readonly byNamespace = new Map<string, Observed>();

  constructor(informers: Informers, clock: Clock) {
    const types = Object.entries(observedResources).flatMap(([group, resources]) =>
      resources.split(' ').map((resource) => resourceType(group, 'v1', resource)),
    );
    for (const type of types)
      informers.for(type).onChange(({ previous, current }) => {
        const object = current ?? previous;
        const observed = object && this.byNamespace.get(scenarioOf(object));
        if (!object || !observed) return;
        if (current) observed.objects.set(object.metadata.uid, current);
        else observed.objects.delete(object.metadata.uid);
        const suffix = suffixOf(object);
        if (suffix) observed.suffixes.add(suffix);
        // A controller that keeps retrying is at rest too.
        if (object.kind !== 'Event' || !previous) observed.changedAt = clock.monotonic();
      });
  }

  observe(namespace: string): Observed {
    const observed: Observed = { objects: new Map(), suffixes: new Set(), changedAt: 0 };
    this.byNamespace.set(namespace, observed);
    return observed;
  }
}

function scenarioOf(object: ApiObject): string {
  const { namespace, name = '' } = (object as Event).involvedObject ?? object.metadata;
  const attachedVolume = (object as { spec?: { source?: { persistentVolumeName?: string } } }).spec?.source
    ?.persistentVolumeName;
  return namespace || (attachedVolume ?? name).replace(/-.*/, '');
}

function suffixOf({ kind = '', metadata }: ApiObject): string | undefined {
  return ['ReplicaSet', 'ControllerRevision', 'Job'].includes(kind)
    ? /-([^aeiou-]{6,})$/.exec(metadata.name)?.[1]
    : undefined;
}
