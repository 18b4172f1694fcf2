import { type FieldError, forbiddenField } from '../../errors/field-error.ts';
import type { Pod } from '../../generated/kinds.ts';
import { semanticEqual } from '../../object/semantic-equal.ts';
import { differenceText } from '../difference-text.ts';
import { internalValue } from '../internal-value/internal-value.ts';
import type { SubresourceRules } from '../kind-rules.ts';
import { keepMetadata } from '../object-meta/status-metadata.ts';
import { mirrorAnnotation } from './pod-annotations-validation.ts';

/** `pods/ephemeralcontainers`: containers to look inside a running pod. Once there, they stay as they are. */
export const podEphemeralContainersRules: SubresourceRules<Pod> = {
  countsGenerations: true,
  prepare: (pod, old) => {
    keepMetadata(pod, old);
    const { ephemeralContainers } = pod.spec;
    const { ephemeralContainers: _, ...spec } = old.spec;
    pod.spec = { ...spec, ...(ephemeralContainers && { ephemeralContainers }) };
  },
  validate: (pod, old) => {
    if (old.metadata.annotations?.[mirrorAnnotation] !== undefined) {
      return [forbiddenField('[]', 'static pods do not support ephemeral containers')];
    }
    return validateKept(pod, old);
  },
};

function validateKept({ spec }: Pod, { spec: old }: Pod): FieldError[] {
  const field = 'spec.ephemeralContainers';
  const named = Map.groupBy(spec.ephemeralContainers ?? [], ({ name }) => name);
  return (old.ephemeralContainers ?? []).flatMap((before) => {
    const now = named.get(before.name)?.at(-1);
    const subject = `existing ephemeral containers ${JSON.stringify(before.name)}`;
    if (!now) return [forbiddenField(field, `${subject} may not be removed\n`)];
    if (semanticEqual(now, before)) return [];
    const shown = (container: object) => internalValue('core.v1.EphemeralContainer', container);
    return [forbiddenField(field, `${subject} may not be changed\n${differenceText(shown(before), shown(now))}`)];
  });
}
