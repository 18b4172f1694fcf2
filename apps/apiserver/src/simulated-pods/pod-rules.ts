import { type ApiObject, type OwnerReference, type Pod, type ResourceLookup, SimulatedPodRule } from '@orrery/api';
import { appliedRules, selectsPod } from '@orrery/api/simulation';
import { runTask } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { ResourceCache } from '../cache/resource-cache.ts';
import type { ObjectLookup } from '../registry/object-lookup.ts';

/** Owners that are looked at for one pod; owner references may form a cycle. */
const ownersMax = 16;

/** The SimulatedPodRules of the cluster, and what they say of a pod. */
export class PodRules {
  constructor(
    private readonly cache: ObjectCache,
    private readonly lookup: ObjectLookup,
    private readonly kinds: Pick<ResourceLookup, 'byKind'>,
  ) {}

  get stored(): ResourceCache {
    return this.cache.resource(SimulatedPodRule.group, SimulatedPodRule.resource);
  }

  /** The value of the pod's rules annotation; `undefined`: it has none. */
  async annotationOf(pod: Pod): Promise<string | undefined> {
    const rules = this.stored.range('').map(({ object }) => object as SimulatedPodRule);
    const needsOwners = rules.some(({ spec: { match } }) => match.owner && selectsPod(match, pod));
    const applied = appliedRules(rules, pod, needsOwners ? await this.ownersOf(pod) : []);
    return applied && JSON.stringify(applied);
  }

  private async ownersOf(pod: Pod): Promise<OwnerReference[]> {
    const owners = [...(pod.metadata.ownerReferences ?? [])];
    for (const reference of owners) {
      if (owners.length >= ownersMax) break;
      const owner = await this.find(reference, pod.metadata.namespace ?? '');
      owners.push(...(owner?.metadata.ownerReferences ?? []));
    }
    return owners;
  }

  private async find({ apiVersion, kind, name }: OwnerReference, namespace: string): Promise<ApiObject | undefined> {
    const [version = '', group = ''] = apiVersion.split('/').reverse();
    const info = this.kinds.byKind(group, version, kind);
    return info && (await runTask(this.lookup.find(info, info.namespaced ? namespace : '', name)))?.object;
  }
}
