import {
  type ApiObject,
  type PersistentVolume,
  PersistentVolumeClaim,
  type Pod,
  type ResourceInfo,
  type ResourceTable,
  type ResourceType,
  storageKey,
  storagePrefix,
} from '@orrery/api';
import type { ObjectCache } from '../../cache/object-cache.ts';
import type { CacheEvent, CacheListener } from '../../cache/resource-cache.ts';
import { podReferences, type ReferredResource, volumeSecrets } from './object-references.ts';

/** Which objects the pods of each node need, as the cache has them. */
export class NodeReferences implements CacheListener {
  /** By node, how many of its pods refer to `<resource> <namespace>/<name>`. */
  private readonly counts = new Map<string, Map<string, number>>();
  /** By the pod's key: what was counted for it. */
  private readonly counted = new Map<string, { readonly node: string; readonly keys: readonly string[] }>();
  private isComplete = false;
  private isFollowing = false;
  private readonly pods: ResourceInfo;

  constructor(
    private readonly table: ResourceTable,
    private readonly cache: ObjectCache,
  ) {
    this.pods = this.row('pods');
  }

  start(): void {
    this.isFollowing = true;
    this.isComplete = false;
    this.cache.of(this.pods).listen(this);
  }

  stop(): void {
    this.isFollowing = false;
    this.cache.of(this.pods).unlisten(this);
  }

  onEvent({ type, current }: CacheEvent): void {
    if (!this.isComplete) return;
    if (type === 'DELETED') this.remove(current.key);
    else this.put(current.key, current.object as Pod);
  }

  onReset(): void {
    this.isComplete = false;
  }

  /** Does a pod of the node refer to the object, or a volume of one of its claims? */
  has(node: string, resource: ReferredResource, namespace: string, name: string): boolean {
    if (!this.isComplete) this.readPods();
    if (this.counts.get(node)?.has(referenceKey(resource, namespace, name))) return true;
    return (
      resource === 'secrets' &&
      this.volumesOf(node).some((volume) => volumeSecrets(volume).includes(`${namespace}/${name}`))
    );
  }

  hasPod(node: string, namespace: string, name: string): boolean {
    return (this.get<Pod>(this.pods, namespace, name)?.spec.nodeName ?? '') === node;
  }

  /** Is the volume bound to a claim of one of the node's pods? */
  hasVolume(node: string, name: string): boolean {
    const claim = this.get<PersistentVolume>(this.row('persistentvolumes'), '', name)?.spec.claimRef;
    return claim !== undefined && this.has(node, 'persistentvolumeclaims', claim.namespace ?? '', claim.name ?? '');
  }

  /** Does the object of the resource say that it belongs to the node? */
  isNamedBy(node: string, group: string, resource: string, namespace: string, name: string): boolean {
    const info = this.table.all().find((row) => row.group === group && row.resource === resource);
    const object = info && this.get<ApiObject & { spec?: { nodeName?: string } }>(info, namespace, name);
    return object?.spec?.nodeName === node;
  }

  cached<T extends ApiObject>(
    { group, version, resource }: ResourceType<T>,
    namespace: string,
    name: string,
  ): T | undefined {
    const info = this.table.find(group, version, resource);
    return info && this.get<T>(info, namespace, name);
  }

  private readPods(): void {
    this.counts.clear();
    this.counted.clear();
    for (const { key, object } of this.cache.of(this.pods).range(storagePrefix(this.pods)))
      this.put(key, object as Pod);
    this.isComplete = this.isFollowing;
  }

  private put(key: string, pod: Pod): void {
    const node = pod.spec.nodeName ?? '';
    const before = this.counted.get(key);
    // What a bound pod refers to changes only with ephemeral containers and claims.
    if (node === '' || (before !== undefined && !mayReferToMore(pod))) return;
    this.remove(key);
    const namespace = pod.metadata.namespace ?? '';
    const keys = podReferences(pod).map(({ resource, name }) => referenceKey(resource, namespace, name));
    const counts = this.counts.getOrInsertComputed(node, () => new Map());
    for (const one of keys) counts.set(one, (counts.get(one) ?? 0) + 1);
    this.counted.set(key, { node, keys });
  }

  private remove(key: string): void {
    const { node = '', keys = [] } = this.counted.get(key) ?? {};
    this.counted.delete(key);
    const counts = this.counts.get(node);
    if (counts === undefined) return;
    for (const one of keys) {
      const left = (counts.get(one) ?? 0) - 1;
      if (left > 0) counts.set(one, left);
      else counts.delete(one);
    }
    if (counts.size === 0) this.counts.delete(node);
  }

  private volumesOf(node: string): PersistentVolume[] {
    const claims = this.table.mustFind(PersistentVolumeClaim);
    const volumes = this.row('persistentvolumes');
    const head = 'persistentvolumeclaims ';
    return [...(this.counts.get(node)?.keys() ?? [])].flatMap((key) => {
      if (!key.startsWith(head)) return [];
      const [namespace = '', name = ''] = key.slice(head.length).split('/');
      const volumeName = this.get<PersistentVolumeClaim>(claims, namespace, name)?.spec?.volumeName ?? '';
      return this.get<PersistentVolume>(volumes, '', volumeName) ?? [];
    });
  }

  private get<T extends ApiObject>(info: ResourceInfo, namespace: string, name: string): T | undefined {
    return this.cache.of(info).get(storageKey(info, namespace, name))?.object as T | undefined;
  }

  private row(resource: string): ResourceInfo {
    return this.table.mustFind({ group: '', version: 'v1', resource });
  }
}

function referenceKey(resource: ReferredResource, namespace: string, name: string): string {
  return `${resource} ${namespace}/${name}`;
}

function mayReferToMore({ spec, status }: Pod): boolean {
  return (
    spec.ephemeralContainers !== undefined ||
    spec.resourceClaims !== undefined ||
    status?.extendedResourceClaimStatus !== undefined
  );
}
