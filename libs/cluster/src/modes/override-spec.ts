import type { ClusterSpec, SpecField } from '../spec/cluster-spec.ts';
import { fieldEntries } from '../spec/spec-fields.ts';
import { rejectionsOf } from './fit-to-mode.ts';
import { modesOf, type RunModeName } from './modes.ts';

/** Choosing one of these, or a field that it rejects, is a change of mind. Other conflicts are mistakes. */
const alternatives: readonly RunModeName[] = ['memory', 'simulated', 'etcd'];

/** The fields of `earlier` that give way to what `later` chooses, although it does not set them. */
export function displacedFields(earlier: ClusterSpec, later: ClusterSpec): SpecField[] {
  const singly = (spec: ClusterSpec) =>
    fieldEntries.flatMap(([field]) => (spec[field] === undefined ? [] : [[field, { [field]: spec[field] }] as const]));
  // A value that `earlier` has already is known to go with its others.
  const changes = singly(later).filter(([field]) => later[field] !== earlier[field]);
  return singly(earlier)
    .filter(([, one]) => changes.some(([, other]) => excludes(one, other) || excludes(other, one)))
    .map(([field]) => field);
}

function excludes(one: ClusterSpec, other: ClusterSpec): boolean {
  // They can be combined, but `--bus memory` alone asks for simulated pods.
  if (one.bus === 'memory' && other.containers === 'runc') return true;
  return modesOf(one).some((mode) => alternatives.includes(mode) && rejectionsOf(mode, other).length > 0);
}
