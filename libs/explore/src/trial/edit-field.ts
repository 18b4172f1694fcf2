import { abandonedServices } from '../state/abandoned-services.ts';
import { differencesFrom, differencesText, idOf, isIgnored, type State } from '../state/comparison.ts';
import { followsSpec } from '../state/missed-updates.ts';
import type { FieldEdits } from '../updates/field-trials.ts';
import { type Edit, edited } from '../updates/sample-content.ts';
import { EditedSample } from './edited-sample.ts';
import { RecoveryCheck } from './recovery-check.ts';
import { liveObjectOf } from './step-actions.ts';
import type { TrialParts } from './trial-parts.ts';
import { UpdateCheck } from './update-check.ts';

/**
 * Changes a field and changes it back; the other objects have to follow. Then compares each change with a creation that has it. Returns whether the
 * API server accepted any change.
 */
export async function editField(parts: TrialParts, { object, field, edits }: FieldEdits): Promise<boolean> {
  const { context, rest, verdict } = parts;
  const { objects, record, expectations } = context;
  const { hasFewerChecks } = context.scenario;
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
    if (hasFewerChecks) continue;
    if (context.operator.writes.invalid.some(({ isOfImmutable }) => isOfImmutable)) refused.add(edit);
    if (!/selector/i.test(`${field} ${edit.text}`)) await checkServices(parts, sample, baseline.state);
  }
  if (accepted.size === 0) return false;

  const remaining = () =>
    differencesFrom(baseline, objects.state, verdict.ignore).filter((one) => followsSpec(one, baseline.state));
  // A change that validation makes irreversible is meant to be.
  const isReverted = await sample.set(`revert ${field}`, sample.originalContent);
  if (isReverted) await rest.until(() => !verdict.isComparable || remaining().length === 0);
  const differences = isReverted ? remaining() : [];
  const [first] = differences;
  if (!verdict.isComparable || (first && verdict.isDisconnected)) {
    record.isUnjudged = true;
    return true;
  }
  verdict.checksInvariants = false;
  const recovery = new RecoveryCheck(parts, sample, baseline);
  const updates = new UpdateCheck(context, rest, sample, baseline, field, verdict);
  if (isReverted && !first && !hasFewerChecks) await recovery.checkConditions();
  for (const edit of refused) if (!record.finding) await updates.checkRefusal(edit);
  if (first && !(await updates.areBookkeeping(differences, [...accepted.keys()]))) {
    const detail = `Before → after:\n${differencesText(differences)}`;
    record.find(`${idOf(first.key, first.path)} does not revert`, detail, differences);
  }
  for (const [edit, state] of accepted) if (!record.finding) await updates.check(edit, state);
  if (updates.barren[0] && !record.finding && !hasFewerChecks) await recovery.checkCorrection(updates.barren[0]);
  return true;
}

/** The trial goes on afterwards, so that this hides no finding which fails a run without `--strict`. */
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
    needsStrict: true,
  });
}
