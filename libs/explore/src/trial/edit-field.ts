import { differencesFrom, differencesText, idOf, type State } from '../state/comparison.ts';
import { followsSpec } from '../state/missed-updates.ts';
import type { FieldEdits } from '../updates/field-trials.ts';
import { type Edit, edited } from '../updates/sample-content.ts';
import { EditedSample } from './edited-sample.ts';
import { liveObjectOf } from './step-actions.ts';
import type { TrialParts } from './trial-parts.ts';
import { UpdateCheck } from './update-check.ts';

/**
 * Changes a field and changes it back; the other objects have to follow. Then compares each change with a creation that has it. Returns whether the
 * API server accepted any change.
 */
export async function editField(
  { context, rest, verdict }: TrialParts,
  { object, field, edits }: FieldEdits,
): Promise<boolean> {
  const { objects, record, expectations } = context;
  const live = liveObjectOf(objects, object);
  const baseline = expectations?.[record.step]?.baseline;
  if (live === undefined || baseline === undefined) return false;
  verdict.learnNoise();
  const sample = new EditedSample(context, rest, live);
  const accepted = new Map<Edit, State>();
  const refused = new Set<Edit>();
  for (const edit of edits) {
    context.operator.writes.beginStep();
    if (!(await sample.set(edit.text, edited(sample.originalContent, edit)))) continue;
    await rest.untilQuiet();
    accepted.set(edit, objects.state);
    if (context.operator.writes.invalid.some(({ isOfImmutable }) => isOfImmutable)) refused.add(edit);
  }
  if (accepted.size === 0) return false;

  const remaining = () =>
    differencesFrom(baseline, objects.state, verdict.ignore).filter((one) => followsSpec(one, baseline.state));
  // A change that validation makes irreversible is meant to be.
  const isReverted = await sample.set(`revert ${field}`, sample.originalContent);
  if (isReverted) await rest.until(() => !verdict.isComparable || remaining().length === 0);
  const differences = isReverted ? remaining() : [];
  const [first] = differences;
  if (!verdict.isComparable || (first && verdict.isDisconnected)) record.isUnjudged = true;
  else if (first) {
    const detail = `Before → after:\n${differencesText(differences)}`;
    record.find(`${idOf(first.key, first.path)} does not revert`, detail, differences);
  } else {
    verdict.checksInvariants = false;
    const updates = new UpdateCheck(context, rest, sample, baseline, field, verdict);
    for (const [edit, state] of accepted) if (!record.finding) await updates.check(edit, state);
    for (const edit of refused) if (!record.finding) await updates.checkRefusal(edit);
  }
  return true;
}
