import type { TrialFinding } from '../plans/trial-record.ts';
import { abandonedServices } from '../state/abandoned-services.ts';
import {
  type Baseline,
  type Difference,
  differencesFrom,
  differencesText,
  idOf,
  isIgnored,
  type State,
} from '../state/comparison.ts';
import { followsSpec } from '../state/missed-updates.ts';
import type { FieldEdits } from '../updates/field-trials.ts';
import { changesSelector } from '../updates/option-names.ts';
import { type Edit, edited } from '../updates/sample-content.ts';
import { EditedSample } from './edited-sample.ts';
import { type Judgement, passedUnless, skipped, unjudged } from './judgement.ts';
import { RecoveryCheck } from './recovery-check.ts';
import { liveObjectOf } from './step-actions.ts';
import { keepingUnjudged } from './trial-over.ts';
import type { TrialParts } from './trial-parts.ts';
import { UpdateCheck } from './update-check.ts';

/** What the changes of a field and their revert have shown. */
interface EditedField {
  readonly field: string;
  /** With the state right after each. */
  readonly accepted: ReadonlyMap<Edit, State>;
  /** They made the operator write an immutable field. */
  readonly refused: ReadonlySet<Edit>;
  readonly isReverted: boolean;
  /** What remains after the revert. */
  readonly differences: readonly Difference[];
}

/**
 * Changes a field and changes it back; the other objects have to follow. Then compares each change with a creation that has it. Skipped if the
 * API server accepts no change.
 */
export async function editField(parts: TrialParts, { object, field, edits }: FieldEdits): Promise<Judgement> {
  const { context, rest, verdict } = parts;
  const { objects, record, expectations } = context;
  const live = liveObjectOf(objects, object);
  const baseline = expectations?.[record.step]?.baseline;
  if (live === undefined || baseline === undefined) return skipped;
  verdict.learnNoise();
  const sample = new EditedSample(context, rest, live);
  const accepted = new Map<Edit, State>();
  const refused = new Set<Edit>();
  for (const edit of edits) {
    context.operator.writes.beginStep();
    const content = edited(sample.originalContent, edit);
    if (!(await sample.set(edit.text, content))) continue;
    await rest.untilQuiet();
    accepted.set(edit, objects.state);
    if (context.operator.writes.invalid.some(({ isOfImmutable }) => isOfImmutable)) refused.add(edit);
    if (!changesSelector(field, sample.originalContent, content)) await checkServices(parts, sample, baseline.state);
  }
  if (accepted.size === 0) return skipped;

  const remaining = () =>
    differencesFrom(baseline, objects.state, verdict.ignore).filter((one) => followsSpec(one, baseline.state));
  // A change that validation makes irreversible is meant to be.
  const isReverted = await sample.set(`revert ${field}`, sample.originalContent);
  if (isReverted) await rest.until(() => !verdict.isComparable || remaining().length === 0);
  const differences = isReverted ? remaining() : [];
  if (!verdict.isComparable || (differences.length > 0 && verdict.isDisconnected)) return unjudged;
  verdict.checksInvariants = false;
  const checks = firstFinding(parts, sample, baseline, { field, accepted, refused, isReverted, differences });
  const finding = await keepingUnjudged(checks, () => sample.hasOutlastedDeletion);
  return sample.hasOutlastedDeletion ? { kind: 'unjudged', finding } : passedUnless(finding);
}

async function firstFinding(
  parts: TrialParts,
  sample: EditedSample,
  baseline: Baseline,
  { field, accepted, refused, isReverted, differences }: EditedField,
): Promise<TrialFinding | undefined> {
  const { context, rest, verdict } = parts;
  const recovery = new RecoveryCheck(parts, sample, baseline);
  const updates = new UpdateCheck(context, rest, sample, baseline, field, verdict);
  const [first] = differences;
  const stale = isReverted && !first ? await recovery.checkConditions() : undefined;
  if (stale) return stale;
  for (const edit of refused) await updates.checkRefusal(edit);
  if (first && !(await updates.areBookkeeping(differences, [...accepted.keys()]))) {
    const detail = `Before → after:\n${differencesText(differences)}`;
    return { headline: `${idOf(first.key, first.path)} does not revert`, detail, differences };
  }
  for (const [edit, state] of accepted) {
    const missed = await updates.check(edit, state);
    if (missed) return missed;
  }
  return updates.barren[0] ? recovery.checkCorrection(updates.barren[0]) : undefined;
}

/** The trial goes on afterwards, so that this hides no graver finding. */
async function checkServices(
  { context, rest, verdict }: TrialParts,
  sample: EditedSample,
  before: State,
): Promise<void> {
  const abandoned = () =>
    abandonedServices(before, context.objects.state).find((key) => !isIgnored(verdict.ignore, key));
  if (!verdict.isComparable || !abandoned()) return;
  await rest.until(() => false);
  const key = abandoned();
  if (!key || sample.newComplaints.length > 0) return;
  context.record.remark({
    headline: `${key} selects no pod`,
    detail: 'It did before the change. Now no pod has the labels of its selector.',
  });
}
