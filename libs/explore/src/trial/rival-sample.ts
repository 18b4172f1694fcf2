import type { ManifestObject } from '../scenario/scenario.ts';
import { conditionsOf, hasFinished } from '../state/conditions.ts';
import { failed, type Judgement, passed, skipped } from './judgement.ts';
import { copiesOf } from './sample-copy.ts';
import { act, liveObjectOf } from './step-actions.ts';
import type { TrialParts } from './trial-parts.ts';

/**
 * Creates a copy that asks for the sample's objects, and deletes the sample. An operator that has rejected the copy must then accept it without a
 * restart. Skipped if it reports no conflict.
 */
export async function tryRival({ context, rest, verdict }: TrialParts, sample: ManifestObject): Promise<Judgement> {
  const { objects, record, operator, expectations } = context;
  const { namespace, name } = sample.metadata;
  const isLocal = !namespace || expectations?.[record.step]?.created.some((key) => key.includes(` ${namespace}/`));
  const copies = copiesOf(context, isLocal ? 'other-name' : 'other-namespace', sample);
  const copy = copies.find(({ kind, metadata }) => kind === sample.kind && (isLocal || metadata.name === name));
  if (!copy || !verdict.isComparable) return skipped;
  const complaint = () => {
    const live = liveObjectOf(objects, copy);
    const unready =
      live && !hasFinished(live.object) && conditionsOf(live.object).find((one) => one.meaning === 'unready');
    return unready ? `${live.key} keeps ${unready.text}` : undefined;
  };
  if (await act(context, { name: 'rival', action: 'apply', objects: copies })) return skipped;
  await rest.briefly(() => !complaint());
  if (!complaint() || record.hasNewDenial) return skipped;

  record.note('test', `delete ${sample.kind} ${name}`);
  if (await act(context, { name: 'rival', action: 'delete', objects: [sample] })) return skipped;
  await rest.until(() => !complaint());
  const kept = complaint();
  if (!kept || liveObjectOf(objects, sample)) return passed;
  record.note('test', 'restarts the operator');
  await operator.kill();
  await rest.until(() => !complaint());
  if (complaint()) return passed;
  return failed({
    headline: `${kept} until the operator restarts`,
    detail: 'Nothing triggers a reconcile when the conflict is over.',
  });
}
