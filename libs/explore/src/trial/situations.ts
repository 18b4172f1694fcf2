import type { ServiceAccount } from '@orrery/api/objects';
import { conflictPatch } from '@orrery/testing/trials';
import { situationTexts, type TrialPlan } from '../plans/trial-plan.ts';
import { isCustom } from '../state/compared-objects.ts';
import { baselineOf, type Difference, differencesFrom, differencesText, idOf } from '../state/comparison.ts';
import type { LiveObject } from '../state/live-objects.ts';
import { followsSpec } from '../state/missed-updates.ts';
import { tryBystanders } from './bystanders.ts';
import { type Judgement, passed, skipped } from './judgement.ts';
import { tryRival } from './rival-sample.ts';
import { tryCopy } from './sample-copy.ts';
import { tryPatch } from './step-actions.ts';
import type { TrialParts } from './trial-parts.ts';

const resyncCount = 8;
/** One change may be work that was still due, and a second one its consequence. */
const changingResyncsMin = 3;

/** Brings the situation about, and judges it. */
export function trySituation(
  parts: TrialParts,
  { kind, object }: NonNullable<TrialPlan['situation']>,
): Promise<Judgement> {
  parts.verdict.checksInvariants = false;
  parts.context.record.note('test', situationTexts[kind]);
  if (kind === 'resync') return resync(parts);
  if (kind === 'rival') return tryRival(parts, object);
  if (kind === 'bystanders') return tryBystanders(parts, object);
  return kind === 'addition' ? addToObjects(parts) : tryCopy(parts, kind, object);
}

/** Reconciles without a change in their input must change nothing. */
async function resync(parts: TrialParts): Promise<Judgement> {
  const { objects, record, scenario, expectations } = parts.context;
  const ignore = [...scenario.ignore, ...(expectations?.[record.step]?.recurring ?? [])];
  const seen: Difference[] = [];
  for (let round = 0; round < resyncCount; round++) {
    const before = baselineOf([objects.state]);
    await touch(parts);
    const isOfSample = ({ key }: Difference) => !managedKeys(parts).includes(key);
    seen.push(
      ...differencesFrom(before, objects.state, ignore).filter(
        (one) => followsSpec(one, before.state) && !isOfSample(one),
      ),
    );
  }
  const repeated = [...Map.groupBy(seen, ({ key, path }) => idOf(key, path)).values()]
    .filter((same) => same.length >= changingResyncsMin)
    .flatMap((same) => same.slice(0, 1));
  if (!repeated[0]) return passed;
  return parts.verdict.ofDifference({
    headline: `reconciles keep changing ${repeated[0].key}`,
    detail: `Before → after one of them:\n${differencesText(repeated)}`,
    differences: repeated,
  });
}

/** Other controllers add to objects. The operator may undo that, but not by deleting the object. */
async function addToObjects(parts: TrialParts): Promise<Judgement> {
  const { objects } = parts.context;
  await touch(parts);
  const lasting = managed(parts).filter(({ object }) => !['Pod', 'Job'].includes(object.kind));
  for (const one of lasting) {
    const { kind, imagePullSecrets = [] } = one.object as ServiceAccount;
    await tryPatch(parts.context, one, {
      metadata: { annotations: { 'example.com/added': 'true' } },
      ...(kind === 'ServiceAccount' && { imagePullSecrets: [...imagePullSecrets, { name: 'added' }] }),
    });
  }
  await touch(parts);
  const lost = lasting.find(({ object }) => !objects.get(object.metadata.uid ?? ''));
  if (!lost) return lasting.length > 0 ? passed : skipped;
  return parts.verdict.ofDifference({
    headline: `the operator deletes ${lost.key}`,
    detail: 'Each object got an annotation, and each ServiceAccount an image pull secret.',
  });
}

/** Sends watch events without changing a field. */
async function touch(parts: TrialParts): Promise<void> {
  const { objects } = parts.context;
  for (const one of new Set([...objects.all.filter(({ type }) => isCustom(type)), ...managed(parts)]))
    await tryPatch(parts.context, one, conflictPatch(objects.get(one.object.metadata.uid ?? '')?.object ?? one.object));
  await objects.catchUp();
  await parts.rest.untilQuiet();
}

function managedKeys({ context: { expectations = [], record } }: TrialParts): string[] {
  return expectations.slice(0, record.step + 1).flatMap(({ created }) => created);
}

function managed(parts: TrialParts): LiveObject[] {
  const keys = managedKeys(parts);
  return parts.context.objects.all.filter(({ key }) => keys.includes(key));
}
