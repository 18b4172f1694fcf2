import type { JsonObject, Strategy } from '@orrery/api';
import { type ApiError, type ApiObject, conflict, type ResourceInfo } from '@orrery/api';
import { formatTime, parseTime } from '@orrery/runtime';

/** The options of a deletion, from body and query. */
export interface DeletionOptions {
  readonly dryRun?: readonly string[];
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: 'Orphan' | 'Background' | 'Foreground';
  readonly orphanDependents?: boolean;
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
}

/** What a deletion does to an object now. */
export type DeletionStep =
  /** It is gone at once. */
  | { readonly kind: 'remove' }
  /** It stays for a while, changed: deletion has begun, or its end was moved. */
  | { readonly kind: 'mark'; readonly object: ApiObject }
  /** It is stored with its `deletionTimestamp` and removed right after: as upstream, watchers see every pod terminating, also without a grace period. */
  | { readonly kind: 'markAndRemove'; readonly object: ApiObject }
  /** Its deletion is under way already, and nothing changes. */
  | { readonly kind: 'pending' };

const orphanFinalizer = 'orphan';
const foregroundFinalizer = 'foregroundDeletion';
const preconditionFields = [
  ['uid', 'UID', 'deleted and then recreated'],
  ['resourceVersion', 'ResourceVersion', 'modified'],
] as const;

/** A `Conflict` unless the object is the one that the client means. */
export function preconditionError(
  info: ResourceInfo,
  object: ApiObject,
  { preconditions }: DeletionOptions,
): ApiError | undefined {
  const { metadata } = object;
  for (const [field, label, change] of preconditionFields) {
    const wanted = preconditions?.[field] ?? metadata[field];
    if (wanted === metadata[field]) continue;
    if (hasContents(object))
      return conflict(
        info,
        metadata.name,
        `Precondition failed: ${label} in precondition: ${wanted}, ${label} in object meta: ${metadata[field]}`,
      );
    const detail = `the ${label} in the precondition (${wanted}) does not match the ${label} in record (${metadata[field]}). The object might have been ${change}`;
    return conflict({ group: info.group, resource: info.kind }, metadata.name, detail);
  }
  return undefined;
}

/** Is the object waiting for something that this request cannot hasten? Then the request changes nothing, and is not admitted. */
export function isDeletionPending(object: ApiObject, options: DeletionOptions): boolean {
  const { deletionTimestamp, deletionGracePeriodSeconds: granted = 0 } = object.metadata;
  if (deletionTimestamp === undefined) return false;
  return hasSpecFinalizers(object) || (isPod(object) && granted > 0 && (requestedGrace(options) ?? granted) >= granted);
}

/** The policy that the client chose, in either of the two fields. */
export function requestedPolicy(options: DeletionOptions): DeletionOptions['propagationPolicy'] {
  return options.propagationPolicy ?? policyOfOrphanDependents(options.orphanDependents);
}

/** `graceSeconds`: what the kind's strategy grants this object. May change `object`, which is the caller's own copy. */
export function planDeletion(
  object: ApiObject,
  options: DeletionOptions,
  graceSeconds: number,
  nowMs: number,
  garbageCollection?: Strategy['garbageCollection'],
): DeletionStep {
  if (isDeletionPending(object, options)) return { kind: 'pending' };
  const { metadata } = object;
  const isFirst = metadata.deletionTimestamp === undefined;
  if (isFirst && hasContents(object)) return beginEmptying(object, options, nowMs);
  const finalizersChanged = applyPropagation(object, effectivePolicy(object, options, garbageCollection));
  if (isPod(object) && (isFirst || metadata.deletionGracePeriodSeconds)) {
    if (isFirst) markDeleted(object, nowMs, graceSeconds);
    else shortenGrace(object, nowMs, requestedGrace(options) ?? 0);
    return { kind: metadata.deletionGracePeriodSeconds || isHeld(object) ? 'mark' : 'markAndRemove', object };
  }
  if (!isHeld(object)) return { kind: 'remove' };
  if (isFirst) markDeleted(object, nowMs, 0);
  else if (metadata.deletionGracePeriodSeconds === 0 && !finalizersChanged) return { kind: 'pending' };
  metadata.deletionGracePeriodSeconds = 0;
  return { kind: 'mark', object };
}

/** Is this the update that removes the last thing which kept a deleted object? */
export function isReleased(info: ResourceInfo, object: ApiObject): boolean {
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = object.metadata;
  if (deletionTimestamp === undefined || isHeld(object)) return false;
  return deletionGracePeriodSeconds === 0 || isNamespace(info);
}

function isHeld(object: ApiObject): boolean {
  return (object.metadata.finalizers ?? []).length > 0 || hasSpecFinalizers(object);
}

function hasSpecFinalizers(object: ApiObject): boolean {
  const { spec } = object as JsonObject;
  return hasContents(object) && Array.isArray(spec?.finalizers) && spec.finalizers.length > 0;
}

/** A namespace or a CRD. */
function hasContents({ apiVersion, kind }: ApiObject): boolean {
  return apiVersion === 'apiextensions.k8s.io/v1' || (apiVersion === 'v1' && kind === 'Namespace');
}

function isPod({ apiVersion, kind }: ApiObject): boolean {
  return apiVersion === 'v1' && kind === 'Pod';
}

function isNamespace(info: ResourceInfo): boolean {
  return info.group === '' && info.resource === 'namespaces';
}

/** The request wins over the object's finalizers, which win over the kind's default. `undefined`: the finalizers stay as they are. */
function effectivePolicy(
  { metadata: { finalizers = [] } }: ApiObject,
  options: DeletionOptions,
  garbageCollection: Strategy['garbageCollection'],
): DeletionOptions['propagationPolicy'] {
  if (garbageCollection === 'Unsupported') return 'Background';
  const hasPolicy = finalizers.includes(orphanFinalizer) || finalizers.includes(foregroundFinalizer);
  return requestedPolicy(options) ?? (garbageCollection === 'OrphanByDefault' && !hasPolicy ? 'Orphan' : undefined);
}

function applyPropagation(object: ApiObject, policy: DeletionOptions['propagationPolicy']): boolean {
  if (policy === undefined) return false;
  const before = object.metadata.finalizers ?? [];
  const after = before.filter((finalizer) => finalizer !== orphanFinalizer && finalizer !== foregroundFinalizer);
  if (policy === 'Orphan') after.push(orphanFinalizer);
  if (policy === 'Foreground') after.push(foregroundFinalizer);
  if (before.toSorted().join() === after.toSorted().join()) return false;
  if (after.length > 0) object.metadata.finalizers = after;
  else delete object.metadata.finalizers;
  return true;
}

function policyOfOrphanDependents(orphan: boolean | undefined): DeletionOptions['propagationPolicy'] {
  if (orphan === undefined) return undefined;
  return orphan ? 'Orphan' : 'Background';
}

function requestedGrace({ gracePeriodSeconds }: DeletionOptions): number | undefined {
  return (gracePeriodSeconds ?? 0) < 0 ? 1 : gracePeriodSeconds;
}

/** The first deletion of a namespace or a CRD only marks it, even without finalizers. */
function beginEmptying(object: ApiObject, options: DeletionOptions, nowMs: number): DeletionStep {
  object.metadata.deletionTimestamp = formatTime(nowMs);
  if (object.kind === 'Namespace') {
    const namespace = object as JsonObject;
    namespace.status = { ...namespace.status, phase: 'Terminating' };
    applyPropagation(object, options.orphanDependents === false ? 'Foreground' : requestedPolicy(options));
  }
  return { kind: 'mark', object };
}

/** The new period counts from the first deletion. One that has passed leaves a second, so that the kubelet still confirms the pod's end. */
function shortenGrace({ metadata }: ApiObject, nowMs: number, graceSeconds: number): void {
  const { deletionTimestamp = '', deletionGracePeriodSeconds: granted = 0 } = metadata;
  const endMs = (parseTime(deletionTimestamp) ?? nowMs) + (graceSeconds - granted) * 1000;
  metadata.deletionTimestamp = formatTime(Math.max(endMs, nowMs));
  metadata.deletionGracePeriodSeconds = endMs < nowMs ? Math.min(graceSeconds, 1) : graceSeconds;
}

function markDeleted({ metadata }: ApiObject, nowMs: number, graceSeconds: number): void {
  metadata.deletionTimestamp = formatTime(nowMs + graceSeconds * 1000);
  metadata.deletionGracePeriodSeconds = graceSeconds;
  if (metadata.generation !== undefined && metadata.generation > 0) metadata.generation += 1;
}
