import { type FieldChange, fieldChanges } from './field-changes.ts';
import {
  type Change,
  type History,
  type ObjectRef,
  type ObjectVersion,
  refOf,
  refText,
  type Selection,
} from './history.ts';
import { isSecret, maskedData, objectOf } from './mask-secrets.ts';

/** How one object differs between two revisions. */
export interface ObjectDiff extends ObjectRef {
  /** `REPLACED`: deleted, and created again with the same name. */
  readonly type: Change['type'] | 'REPLACED';
  /** Its resourceVersions; absent where it did not exist. */
  readonly before?: number;
  /** Its later resourceVersion; absent if it was deleted. */
  readonly after?: number;
  /** Empty for added, deleted and encrypted objects, and for a saved recording's Secret whose values were written. */
  readonly fields: readonly FieldChange[];
}

/** What changed between two revisions. */
export interface Diff {
  /** The revision that is compared from. */
  readonly from: number;
  /** The revision that is compared to. */
  readonly to: number;
  /** Those that differ. */
  readonly objects: readonly ObjectDiff[];
}

export interface DiffOptions extends Selection {
  /** Also Leases and Events, which are left out unless they are the selected resource. */
  readonly all?: boolean;
  /** Leaves out an object if it holds for each of its versions. */
  readonly excludes?: ((version: ObjectVersion) => boolean) | undefined;
}

/** Leases and Events: an idle cluster writes little else. */
export function isRoutine({ group, resource }: Pick<ObjectRef, 'group' | 'resource'>): boolean {
  return group === 'coordination.k8s.io' ? resource === 'leases' : group === '' && resource === 'events';
}

/** How the state at `to` differs from that at `from`, which may be the later one. Secret values are masked. */
export async function diff(history: History, from: number, to: number, options: DiffOptions = {}): Promise<Diff> {
  const { all = options.resource !== undefined, excludes, ...selection } = options;
  const stateAt = async (revision: number): Promise<Map<string, ObjectVersion>> => {
    const versions = (await history.objectsAt(revision, selection)).filter((version) => all || !isRoutine(version));
    return new Map(versions.map((version) => [refText(version), version]));
  };
  const [before, after] = [await stateAt(from), await stateAt(to)];
  const isIncluded = (key: string) => [before.get(key), after.get(key)].some((one) => one && !excludes?.(one));
  const keys = [...new Set([...before.keys(), ...after.keys()])].filter(isIncluded).sort();
  return { from, to, objects: keys.flatMap((key) => objectDiff(before.get(key), after.get(key)) ?? []) };
}

function objectDiff(before: ObjectVersion | undefined, after: ObjectVersion | undefined): ObjectDiff | undefined {
  if (!before) return after && { ...refOf(after), type: 'ADDED', after: after.revision, fields: [] };
  if (!after) return { ...refOf(before), type: 'DELETED', before: before.revision, fields: [] };
  if (before.revision === after.revision) return undefined;
  const versions = { ...refOf(after), before: before.revision, after: after.revision };
  const [was, is] = [objectOf(before), objectOf(after)];
  if (!was || !is) return { ...versions, type: 'MODIFIED', fields: [] };
  const fields = fieldChanges(after, was, is);
  // A saved recording has only masks to compare.
  const isMasked = isSecret(after) && Object.values(Reflect.get(is, 'data') ?? {}).includes(maskedData);
  if (fields.length === 0 && !isMasked) return undefined;
  return { ...versions, type: was.metadata.uid === is.metadata.uid ? 'MODIFIED' : 'REPLACED', fields };
}
