import type { ClusterSpec, SpecField } from '../spec/cluster-spec.ts';
import { SpecError } from '../spec/spec-error.ts';
import { fieldEntries, mapFields, withoutFields, withoutUsual } from '../spec/spec-fields.ts';
import { flagText } from '../spec/spec-flags.ts';
import { cellOf } from './mode-table.ts';
import { type Mode, modesOf, type Outcome, type Rule } from './modes.ts';

/** What a mode does with one field of a specification. */
export interface Decision {
  readonly field: SpecField;
  readonly outcome: Outcome;
  readonly reason: string;
  /** Other values of the field have another outcome. */
  readonly isConditional: boolean;
}

/** A specification as a mode runs it. */
export interface Fitted {
  readonly spec: ClusterSpec;
  /** One for each reason, with the fields that it drops. */
  readonly warnings: readonly string[];
}

/** For each field that the mode does not simply keep. `before`: see `Condition`. */
export function decisionsOf(mode: Mode, spec: ClusterSpec, before: ClusterSpec = {}): Decision[] {
  const chosen = withoutUsual(spec);
  return fieldEntries.flatMap(([field]) => {
    if (spec[field] === undefined && before[field] === undefined) return [];
    const applies = ({ when }: Rule) => (when ? when.holds(spec[field], spec, before[field]) : field in chosen);
    const rule = cellOf(field, mode).find(applies);
    if (rule === undefined) return [];
    const flag = flagText(field, rule.when ? {} : spec);
    const reason = rule.reason?.replace('{flag}', flag) ?? '';
    return [{ field, outcome: rule.outcome, reason, isConditional: rule.when !== undefined }];
  });
}

export function rejectionsOf(mode: Mode, spec: ClusterSpec, before?: ClusterSpec): Decision[] {
  return decisionsOf(mode, spec, before).filter(({ outcome }) => outcome === 'rejected');
}

/** Throws `SpecError` for the first field that one of the modes rejects. */
export function checkModes(spec: ClusterSpec, modes: readonly Mode[] = modesOf(spec)): void {
  const [first] = modes.flatMap((mode) => rejectionsOf(mode, spec));
  if (first) throw new SpecError(first.field, first.reason);
}

/** Without `sameConfig`, a copy drops what it would inherit. Throws `SpecError`. */
export function fitToMode(mode: Mode, spec: ClusterSpec, { sameConfig = true } = {}): Fitted {
  checkModes(spec, [mode]);
  const lost = decisionsOf(mode, spec).filter(({ outcome }) => outcome !== 'inherited' || !sameConfig);
  const reported = lost.filter(({ outcome }) => outcome !== 'own');
  const warnings = [...Map.groupBy(reported, ({ reason }) => reason)].map(([reason, decisions]) => {
    const flags = decisions.map(({ field }) => flagText(field, spec)).join(', ');
    return `dropped ${flags}: ${reason || 'the copy has --same-config=false'}`;
  });
  const fields = lost.map(({ field }) => field);
  return { spec: withoutFields(mapFields(spec), fields), warnings };
}

/** The fields of which a mode keeps at least some values whatever its flags are. */
export function fieldsKeptBy(mode: Mode): SpecField[] {
  return fieldEntries.map(([field]) => field).filter((field) => cellOf(field, mode).every(({ when }) => when));
}
