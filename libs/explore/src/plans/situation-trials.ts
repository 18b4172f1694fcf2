import { isRecord } from '@orrery/api/objects';
import type { ObservedStep } from './calm-runs.ts';
import { after, type ObservedSample } from './observed-samples.ts';
import type { Situation, TrialPlan } from './trial-plan.ts';

/** What ordinary use brings about beside the samples. A copy is tried only where a user could expect it to work. */
export function situationTrials(
  samples: readonly ObservedSample[],
  calm: readonly ObservedStep[],
  isOriginal = true,
): TrialPlan[] {
  return samples.flatMap((sample, index) => {
    const { object, content, step } = sample;
    const { name = '', namespace } = object.metadata;
    const steps = calm.slice(0, step + 1);
    const keys = steps.flatMap(({ writes }) => writes.flatMap(({ effect, key }) => (effect === 'creates' ? key : [])));
    const created = steps.flatMap(({ objects }) =>
      objects.flatMap((one) => (keys.includes(one.key) ? one.object.metadata : [])),
    );
    const texts = textsIn({ ...content, metadata: undefined });
    // A copy would ask for the same object.
    const named = created.filter((one) => texts.includes(one.name));
    const isFirst = samples.findIndex((one) => one.step === step) === index;
    const applies: Record<Situation, boolean> = {
      resync: isFirst,
      addition: isFirst && created.length > 0,
      'other-name': named.length === 0 && 2 * created.filter((one) => one.name.includes(name)).length > created.length,
      'other-namespace':
        samples.findIndex((one) => one.step === step && one.object.metadata.namespace) === index &&
        created.some((one) => one.namespace === namespace) &&
        named.every((one) => one.namespace === namespace),
      rival:
        isOriginal && (named.length > 0 || created.some((one) => namespace && !one.namespace && one.name === name)),
      bystanders: isOriginal && created.length > 0,
    };
    return (Object.keys(applies) as Situation[])
      .filter((kind) => applies[kind])
      .map((kind) => ({ name: `situation ${kind} ${object.kind}`, ...after(sample), situation: { kind, object } }));
  });
}

function textsIn(value: unknown): unknown[] {
  return Array.isArray(value) || isRecord(value) ? Object.values(value).flatMap(textsIn) : [value];
}
