import { resourcesJson } from '../generated/resources-table.ts';
import type { KubernetesRelease } from '../release/kubernetes-release.ts';
import { existsIn, factIn, type KubernetesVersion, type VersionRange } from '../version/versioned-fact.ts';
import { deprecationWarnings } from './deprecation-warnings.ts';
import type { ResourceInfo } from './resource-table.ts';
import type { GroupVersionResource } from './resource-type.ts';

/** Clusters of every version store objects in the API versions that this one prefers. Changing it changes the storage format. */
const storageVersion: KubernetesVersion = '1.36';

interface ResourceFact extends VersionRange {
  group: string;
  version: string;
  resource: string;
  kind: string;
  singular: string;
  namespaced: boolean;
  shortNames?: string[];
  categories?: string[];
  verbs: string[];
  subresources?: { name: string; kind: string; verbs: string[] }[];
  gate?: string;
  warning?: string;
}

/** The resources of all versions, for a cluster of `release`. */
export function builtInRows(release: KubernetesRelease): ResourceInfo[] {
  const facts = (JSON.parse(resourcesJson) as ResourceFact[]).map((fact) => factIn(fact, release.version));
  const typeNames = release.types.namesByKind();
  return facts.map((fact) => ({
    group: fact.group,
    version: fact.version,
    resource: fact.resource,
    kind: fact.kind,
    listKind: `${fact.kind}List`,
    singular: fact.singular,
    namespaced: fact.namespaced,
    shortNames: fact.shortNames ?? [],
    categories: fact.categories ?? [],
    verbs: fact.verbs,
    subresources: (fact.subresources ?? []).map(({ name, kind, verbs }) => ({
      name,
      ...subresourceKind(fact, kind),
      verbs,
    })),
    typeName: typeNames.get(`${fact.group}/${fact.version}/${fact.kind}`) ?? '',
    storage: storageOf(fact, facts),
    ...deprecationOf(fact),
    release,
    since: fact.since,
    until: fact.until,
    gate: fact.gate,
  }));
}

function deprecationOf({ group, version, kind, warning }: ResourceFact): Pick<ResourceInfo, 'deprecationWarning'> {
  const deprecationWarning = warning ?? deprecationWarnings.get(`${group}/${version}/${kind}`);
  return deprecationWarning === undefined ? {} : { deprecationWarning };
}

function storageOf(fact: ResourceFact, facts: readonly ResourceFact[]): GroupVersionResource {
  const { resource } = fact;
  if (fact.group === 'events.k8s.io') return { group: '', version: 'v1', resource };
  const versions = facts.filter((other) => other.group === fact.group && other.resource === resource);
  const preferred = versions.find((other) => existsIn(other, storageVersion)) ?? versions[0];
  return { group: fact.group, version: preferred?.version ?? fact.version, resource };
}

/** `policy/v1/Eviction`, or a kind of the resource's own version. */
function subresourceKind(fact: ResourceFact, kind: string): { group: string; version: string; kind: string } {
  const parts = kind.split('/');
  if (parts.length !== 3) return { group: fact.group, version: fact.version, kind };
  const [group = '', version = '', name = ''] = parts;
  return { group, version, kind: name };
}
