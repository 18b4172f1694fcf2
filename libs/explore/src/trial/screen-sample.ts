import { isMissing } from '../state/comparison.ts';
import type { SampleChange } from '../updates/sample-changes.ts';
import { patchBetween } from '../updates/sample-content.ts';
import { halves, type Screening, type ScreeningResult, withChanges } from '../updates/screening.ts';
import { passed, skipped, unjudged } from './judgement.ts';
import { ChangeProbe } from './probe-changes.ts';
import { ScreenedSample, type ScreeningOutcome } from './screened-sample.ts';
import { liveObjectOf } from './step-actions.ts';
import { TrialOver } from './trial-over.ts';
import type { TrialParts } from './trial-parts.ts';

/** A probe is skipped if the API server accepts no change. */
export async function screenSample(
  parts: TrialParts,
  { object, changes, goal }: Screening,
  hasUnjudgedStep: boolean,
): Promise<ScreeningOutcome> {
  const { objects, record, expectations } = parts.context;
  const live = liveObjectOf(objects, object);
  const baseline = expectations?.[record.step]?.baseline;
  if (live === undefined || baseline === undefined) return { judgement: skipped };
  parts.verdict.learnNoise();
  parts.verdict.checksInvariants = false;
  const sample = new ScreenedSample(parts, live, baseline);
  return goal === 'combine'
    ? combine(parts, sample, changes)
    : new ChangeProbe(parts, sample, changes, hasUnjudgedStep).run();
}

/** Makes all changes at once, and bisects where that is rejected, removes an object, or does not end ready. */
async function combine(
  { context }: TrialParts,
  sample: ScreenedSample,
  changes: readonly SampleChange[],
): Promise<ScreeningOutcome> {
  const result: ScreeningResult = { effective: [], delayed: [], suspects: [], remaining: [] };
  const base = sample.content;
  const groups = [[...changes]];
  let kept = { content: base, state: context.objects.state };
  let tried = base;
  try {
    for (let group = groups.shift(); group; group = groups.shift()) {
      const { content, left } = withChanges(base, group, kept.content);
      if (left.length === group.length) continue;
      tried = content;
      const isAccepted = await sample.update(`change ${group.length - left.length} fields`, content, () => true);
      const isLastResort = changes.length === 1;
      if (isAccepted && sample.isHealthy && (isLastResort || !sample.effectsSince(kept.state).some(isMissing))) {
        kept = { content, state: context.objects.state };
        result.update = { patch: patchBetween(base, content) };
        result.effective.push(...group.filter((one) => !left.includes(one)));
        continue;
      }
      if (group.length > 1) groups.unshift(...halves(group));
      const isBack = !isAccepted || ((await sample.update('undo that', kept.content, () => true)) && sample.isHealthy);
      if (!isBack && !(await sample.reset(kept.content, kept.state))) throw new TrialOver();
    }
    const revert = patchBetween(sample.current, base);
    if (result.update && (await sample.update('revert all', base, () => true)) && sample.isHealthy)
      result.update = { ...result.update, revert };
    return { judgement: passed, result };
  } catch (error) {
    if (!(error instanceof TrialOver)) throw error;
    const { record } = context;
    const edit = { text: 'change several fields', patch: patchBetween(base, tried) };
    if (record.finding)
      result.suspects.push({ change: { field: 'several fields', edit }, sign: record.finding.headline });
    if (!result.update && changes.length > 1) result.remaining.push(halves(changes)[0] ?? []);
    return { judgement: sample.hasOutlastedDeletion ? unjudged : passed, result, isCutShort: true };
  }
}
