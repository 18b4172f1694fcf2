import { invariant } from '@orrery/runtime';
import { type KubernetesRelease, releaseOf, typedRelease } from '../release/kubernetes-release.ts';
import type { Strategy } from '../strategy/strategy.ts';
import { existsIn, type VersionRange } from '../version/versioned-fact.ts';
import { builtInRows } from './built-in-rows.ts';
import type { CustomKind } from './custom-kind.ts';
import type { GroupVersion } from './group-version.ts';
import type { ApiObject, GroupVersionResource } from './resource-type.ts';

/** One subresource of a resource, with the kind that it takes and gives. */
export interface SubresourceInfo {
  readonly name: string;
  /** Group and version of `kind`: those of the resource, unless another group defines it (`autoscaling/v1` Scale). */
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly verbs: readonly string[];
}

/** A row of the resource table: everything generic code knows about one resource in one version. */
export interface ResourceInfo extends GroupVersionResource, VersionRange {
  readonly kind: string;
  readonly listKind: string;
  readonly singular: string;
  readonly namespaced: boolean;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly verbs: readonly string[];
  readonly subresources: readonly SubresourceInfo[];
  /** Name of the type in the type facts; `''` for custom resources. */
  readonly typeName: string;
  /** What the object is stored as: all versions of a resource (and the two groups of events) share one key. */
  readonly storage: GroupVersionResource;
  /** How the objects live, where that is not ruled in this library. */
  readonly strategy?: Strategy;
  /** Sent with every answer: the kind is deprecated. */
  readonly deprecationWarning?: string;
  /** What the definition of a custom resource rules. */
  readonly custom?: CustomKind;
  /** Of the cluster that serves it; see `releaseOf`. */
  readonly release?: KubernetesRelease;
  /** The feature gate without which it is not served. */
  readonly gate?: string;
}

/** Finds resources by path and by kind. */
export type ResourceLookup = Pick<ResourceTable, 'find' | 'byKind' | 'all' | 'groupVersions'>;

/** The resources as they are now: custom resources come and go while the server runs. A table by itself is a catalog that never changes. */
export interface ResourceCatalog extends ResourceLookup {
  /** The same object until something changes. */
  readonly table: ResourceTable;
}

/** The resources that an API server serves. Immutable: custom resources make a new table with `with`. */
export class ResourceTable implements ResourceCatalog {
  private static readonly byRelease = new WeakMap<KubernetesRelease, Record<'own' | 'any', ResourceTable>>();
  private readonly byResource = new Map<string, ResourceInfo>();
  private readonly byKindName = new Map<string, ResourceInfo>();

  /** `rows` in order of preference: groups by priority, in a group the preferred version first. */
  constructor(private readonly rows: readonly ResourceInfo[]) {
    for (const row of rows) {
      this.byResource.set(`${row.group}/${row.version}/${row.resource}`, row);
      this.byKindName.set(`${row.group}/${row.version}/${row.kind}`, row);
    }
  }

  /** All resources that a release can serve. By default, the one that has the tokens and the storage versions. */
  static builtIn(release = typedRelease): ResourceTable {
    return ResourceTable.tablesOf(release).own;
  }

  /** Also those that only other Kubernetes versions have. */
  static ofAnyVersion(release = typedRelease): ResourceTable {
    return ResourceTable.tablesOf(release).any;
  }

  private static tablesOf(release: KubernetesRelease): Record<'own' | 'any', ResourceTable> {
    const known = ResourceTable.byRelease.get(release);
    if (known) return known;
    const rows = builtInRows(release);
    const own = new ResourceTable(rows.filter((row) => existsIn(row, release.version)));
    const tables = { own, any: new ResourceTable(rows) };
    ResourceTable.byRelease.set(release, tables);
    return tables;
  }

  get release(): KubernetesRelease {
    return releaseOf(this.rows[0] ?? {});
  }

  get table(): ResourceTable {
    return this;
  }

  find(group: string, version: string, resource: string): ResourceInfo | undefined {
    return this.byResource.get(`${group}/${version}/${resource}`);
  }

  /** A resource that the code itself relies on; that it is missing is our mistake. */
  mustFind({ group, version, resource }: GroupVersionResource): ResourceInfo {
    const info = this.find(group, version, resource);
    invariant(info !== undefined, `${group}/${version} ${resource} is not in the resource table`);
    return info;
  }

  byKind(group: string, version: string, kind: string): ResourceInfo | undefined {
    return this.byKindName.get(`${group}/${version}/${kind}`);
  }

  all(): readonly ResourceInfo[] {
    return this.rows;
  }

  /** Each group version once; groups by upstream's priority, the preferred version of a group first. */
  groupVersions(): readonly GroupVersion[] {
    const seen = new Map<string, GroupVersion>();
    for (const { group, version } of this.rows) seen.set(`${group}/${version}`, { group, version });
    return [...seen.values()];
  }

  preferredVersion(group: string): string | undefined {
    return this.rows.find((row) => row.group === group)?.version;
  }

  /** A table with more resources, at the end of the order. */
  with(rows: readonly ResourceInfo[]): ResourceTable {
    return new ResourceTable([...this.rows, ...rows]);
  }
}

/** The row of the version in which a resource is stored. For a built-in resource that is the same in all releases, whether it is served or not. */
export function storedRowOf(served: Pick<ResourceLookup, 'find'>, info: ResourceInfo): ResourceInfo {
  const { group, version, resource } = info.storage;
  const find = (table: Pick<ResourceLookup, 'find'>) => table.find(group, version, resource);
  return find(served) ?? (info.custom ? undefined : find(ResourceTable.ofAnyVersion(info.release))) ?? info;
}

/** The resource as errors name it: `deployments.apps`, `pods`. */
export function qualifiedResource(info: { readonly group: string; readonly resource: string }): string {
  return info.group === '' ? info.resource : `${info.resource}.${info.group}`;
}

/** Key of an object in the key-value store. A cluster-scoped object's namespace is `''`. */
export function storageKey(info: ResourceInfo, namespace: string, name: string): string {
  return `${storagePrefix(info, namespace)}${name}`;
}

/** Prefix of all keys of a resource, or of those in one namespace. Cluster-scoped resources have one "namespace". */
export function storagePrefix(info: ResourceInfo, namespace?: string): string {
  const { group, resource } = info.storage;
  const head = `/registry/${group === '' ? 'core' : group}/${resource}/`;
  if (!info.namespaced) return `${head}_/`;
  return namespace === undefined || namespace === '' ? head : `${head}${namespace}/`;
}

/** What a storage key names. */
export interface StorageKeyParts {
  readonly group: string;
  readonly resource: string;
  /** `''` for cluster-scoped objects. */
  readonly namespace: string;
  readonly name: string;
}

/** Undoes `storageKey`; `undefined` for a key that is not one of an object. */
export function parseStorageKey(key: string): StorageKeyParts | undefined {
  const parts = key.split('/');
  if (parts.length !== 6 || parts[0] !== '' || parts[1] !== 'registry') return undefined;
  const [, , group = '', resource = '', namespace = '', name = ''] = parts;
  return { group: group === 'core' ? '' : group, resource, namespace: namespace === '_' ? '' : namespace, name };
}

/** The route of an object's events in the registry log: a bound pod's node, `''` otherwise. */
export function routeOf(info: { readonly group: string; readonly resource: string }, object: ApiObject): string {
  if (info.group !== '' || info.resource !== 'pods') return '';
  const { spec } = object as ApiObject & { readonly spec?: { readonly nodeName?: string } };
  return spec?.nodeName ?? '';
}
