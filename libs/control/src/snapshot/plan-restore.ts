import { decodeObject, type Lease } from '@orrery/api/objects';
import type { statev1 } from '@orrery/proto';
import { readObjectFacts } from '@orrery/registry-log';
import { type NodeChange, nodeChanges } from './node-changes.ts';

type Stored = statev1.StoredObject;

export interface RestorePlan {
  /** One after another; the writes of a step may happen in any order. */
  readonly steps: readonly (readonly Stored[])[];
  /** Those whose Node or pods change, by name. */
  readonly nodes: ReadonlyMap<string, NodeChange>;
  /** Where objects change that pods' volumes are made from. */
  readonly volumeNamespaces: readonly string[];
  readonly changesVolumes: boolean;
  readonly changesRbac: boolean;
}

/** API servers derive these from their own port and certificates. */
const serverKeys: ReadonlySet<string> = new Set([
  '/registry/core/services/default/kubernetes',
  '/registry/core/endpoints/default/kubernetes',
  '/registry/discovery.k8s.io/endpointslices/default/kubernetes',
  '/registry/core/configmaps/kube-system/extension-apiserver-authentication',
]);
const volumeSourceKey = /^\/registry\/core\/(?:configmaps|secrets|serviceaccounts|persistentvolumeclaims)\/([^/]+)/;
const deleted = new Uint8Array();

/**
 * The writes that turn `current` into `saved`, which have no object in common. Owners are deleted first and written last, so that a connected operator sees no owner without its
 * dependents. `overlay`: nothing is deleted, for a new cluster that has only its bootstrap objects.
 */
export function planRestore(current: readonly Stored[], saved: readonly Stored[], overlay = false): RestorePlan {
  const existing = new Map(current.map((object) => [object.key, object]));
  const gone: Stored[] = [];
  const written: Stored[] = [];
  const replaced: Stored[] = [];
  for (const { key, value } of saved) {
    const now = existing.get(key);
    existing.delete(key);
    if (now && (serverKeys.has(key) || (!overlay && isHeldLease(now)))) continue;
    const isAnother = now !== undefined && !overlay && uidOf(now.value) !== uidOf(value);
    if (now) (isAnother ? gone : replaced).push(now);
    written.push({ key, value, modRevision: isAnother ? 0 : (now?.modRevision ?? 0) });
  }
  if (!overlay) for (const object of existing.values()) if (!serverKeys.has(object.key)) gone.push(object);
  const deletions = ranked(gone).map((step) => step.map((object) => ({ ...object, value: deleted })));
  const changed = [...gone, ...replaced, ...written];
  return {
    steps: [...deletions, ...ranked(written).reverse()].filter((step) => step.length > 0),
    nodes: nodeChanges([...gone, ...replaced], written),
    volumeNamespaces: [...new Set(changed.flatMap(({ key }) => volumeSourceKey.exec(key)?.[1] ?? []))],
    changesVolumes: changed.some(({ key }) => key.startsWith('/registry/core/persistentvolumes/')),
    changesRbac: changed.some(({ key }) => key.startsWith('/registry/rbac.authorization.k8s.io/')),
  };
}

/** Objects without an owner, those with one, and the namespaces and CRDs that contain them. */
function ranked(objects: readonly Stored[]): Stored[][] {
  const ranks = Map.groupBy(objects, ({ key, value }) => {
    if (/^\/registry\/(core\/namespaces|apiextensions\.k8s\.io)\//.test(key)) return 2;
    return Buffer.from(value.buffer, value.byteOffset, value.length).includes('"ownerReferences":') ? 1 : 0;
  });
  return ([0, 1, 2] as const).map((rank) => ranks.get(rank) ?? []);
}

/** Its holder would lose its leadership to the saved one. */
function isHeldLease({ key, value }: Stored): boolean {
  return key.startsWith('/registry/coordination.k8s.io/leases/') && !!decodeObject<Lease>(value).spec?.holderIdentity;
}

function uidOf(value: Uint8Array): string {
  return readObjectFacts(value, false).uid;
}
