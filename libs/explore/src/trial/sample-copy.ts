import { isManifestOf } from '../scenario/samples.ts';
import type { ManifestObject } from '../scenario/scenario.ts';
import { isCustom } from '../state/compared-objects.ts';
import { type Difference, differencesFrom, differencesText, headlineOf, type State } from '../state/comparison.ts';
import type { LiveObject } from '../state/live-objects.ts';
import { followsSpec } from '../state/missed-updates.ts';
import { hasRetentionOption } from '../updates/option-names.ts';
import { contentOf, manifestWith } from '../updates/sample-content.ts';
import { failed, type Judgement, passed, skipped, unjudged } from './judgement.ts';
import { act, actAtRest, liveObjectOf } from './step-actions.ts';
import type { TrialContext } from './trial-order.ts';
import { keepingUnjudged } from './trial-over.ts';
import type { TrialParts } from './trial-parts.ts';

/** The copy's name or namespace. */
const other = 'second';
const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: other } };
/** What a sample may refer to. */
const inputKinds = ['ConfigMap', 'Secret', 'ServiceAccount'];

/**
 * Creates a copy of the sample, and deletes it again, or its namespace. Neither may take anything from the first. Skipped if the copy is rejected,
 * or the operator does nothing for it.
 */
export async function tryCopy(
  parts: TrialParts,
  kind: 'other-name' | 'other-namespace',
  sample: ManifestObject,
): Promise<Judgement> {
  const { context, rest, verdict } = parts;
  const { objects, record, operator, expectations } = context;
  const baseline = expectations?.[record.step]?.baseline;
  const copies = copiesOf(context, kind, sample);
  if (baseline === undefined || copies.length === 0) return skipped;
  const before = { ...baseline, state: objects.state };
  const isKept = hasRetentionOption(copies);
  const differences = () =>
    differencesFrom(before, objects.state, verdict.ignore).filter(
      (one) =>
        followsSpec(one, before.state) && (before.state.has(one.key) || (!isKept && !one.key.startsWith('Namespace '))),
    );

  operator.writes.observed = [];
  const creation = { name: other, action: 'apply', objects: copies } as const;
  if ((await act(context, creation)) && (await actAtRest(parts, creation))) return skipped;
  await rest.briefly(() => false);
  const own = (kind === 'other-name' ? sample.metadata.name : sample.metadata.namespace) ?? '';
  const taken = () => differences().filter((one) => isTakenOver(one, own, objects.state));
  await rest.until(() => taken().length === 0);
  const ofCreation = judge(parts, taken(), 'beside it');
  if (ofCreation.kind === 'failed') return ofCreation;
  if (operator.writes.observed.length === 0 || record.hasNewDenial)
    return ofCreation.kind === 'unjudged' ? ofCreation : skipped;

  const deletion = deleteCopy(parts, sample, kind === 'other-name' ? copies : [namespace], differences);
  const ofDeletion = await keepingUnjudged(deletion, () => ofCreation.kind === 'unjudged');
  return ofDeletion.kind === 'passed' ? ofCreation : ofDeletion;
}

/** `differences` are those from the state before the copy. */
async function deleteCopy(
  parts: TrialParts,
  sample: ManifestObject,
  deleted: readonly ManifestObject[],
  differences: () => Difference[],
): Promise<Judgement> {
  const { context, rest, verdict } = parts;
  const { objects, record, expectations } = context;
  record.note('test', `delete ${deleted[0]?.kind} ${other}`);
  if (await act(context, { name: other, action: 'delete', objects: deleted })) return passed;
  const isGone = () => !deleted.some((one) => liveObjectOf(objects, one));
  await rest.until(() => isGone() && differences().length === 0);
  // However stuck the baseline looks, its own deletions may have gone through.
  const key = liveObjectOf(objects, sample)?.key;
  const hasDeleted = key && expectations?.slice(record.step).some((one) => !one.baseline.state.has(key));
  const stuck = (verdict.isComparable || hasDeleted) && !verdict.isDisconnected ? verdict.stuckFinalizer() : undefined;
  if (stuck) return failed(stuck);
  return isGone() ? judge(parts, differences(), 'after its deletion') : unjudged;
}

function judge({ verdict }: TrialParts, differences: readonly Difference[], when: string): Judgement {
  if (!differences[0]) return passed;
  const detail = `Before the copy → ${when}:\n${differencesText(differences)}`;
  return verdict.ofDifference({ headline: headlineOf(differences[0]), detail, differences });
}

/** The object named the first sample, and now names only the copy. */
function isTakenOver({ key, expected, actual }: Difference, own: string, state: State): boolean {
  if (expected === undefined || expected.replaceAll(own, other) !== actual) return false;
  return !state.get(key)?.some((fields) => [...fields.values()].includes(expected));
}

/** Empty if no such copy can work. One in another namespace comes with that, and with what it may refer to. */
export function copiesOf(
  { objects, scenario, record, expectations = [] }: TrialContext,
  kind: string,
  sample: ManifestObject,
): ManifestObject[] {
  const steps = scenario.steps.slice(0, record.step + 1);
  const copy = (object: ManifestObject, metadata: object, content = contentOf(object, steps)) =>
    manifestWith({ ...object, metadata: { ...object.metadata, ...metadata } }, content);
  const live = liveObjectOf(objects, sample)?.object;
  if (live === undefined) return [];
  if (kind === 'other-name') return [copy(live, { name: other })];
  // It would ask for the same objects as the first.
  if (new RegExp(`namespaces?":\\[?"${live.metadata.namespace}"`, 'i').test(JSON.stringify(contentOf(live, steps))))
    return [];
  const created = expectations.flatMap((one) => one.created);
  const beside = objects.all.filter(
    ({ key, type, object }) =>
      object.metadata.namespace === live.metadata.namespace &&
      !created.includes(key) &&
      (inputKinds.includes(object.kind) || isCustom(type) || isManifestOf(sample, object)),
  );
  const order = steps.flatMap((step) => step.objects);
  const place = ({ object }: LiveObject) => order.findIndex((one) => isManifestOf(one, object));
  beside.sort((a, b) => place(a) - place(b));
  // An operator may serve only namespaces with a label.
  const own = liveObjectOf(objects, { ...namespace, metadata: { name: live.metadata.namespace ?? '' } });
  const labels = { ...own?.object.metadata.labels, 'kubernetes.io/metadata.name': other };
  return [
    manifestWith(namespace, { metadata: { labels } }),
    ...beside.map(({ object }) => copy(object, { namespace: other })),
  ];
}
