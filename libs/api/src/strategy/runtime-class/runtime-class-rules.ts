import { duplicateValue, type FieldError, invalidTexts, required } from '../../errors/field-error.ts';
import type { Toleration } from '../../generated/core-v1.ts';
import type { RuntimeClass } from '../../generated/kinds.ts';
import { canonicalJson } from '../../object/canonical-json.ts';
import { isEnabled } from '../../release/current-release.ts';
import { dnsLabelErrors } from '../../selectors/label-format.ts';
import { internalValue } from '../internal-value/internal-value.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateImmutable, validateLabels } from '../object-meta/object-meta-validation.ts';
import { nodeLabelWarnings } from '../pod/node-label-warnings.ts';
import { validateResources } from '../pod/resources-validation.ts';
import { validateTolerations } from '../pod/toleration-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import { repeatsIn } from '../repeats.ts';

export const runtimeClassRules: KindRules<RuntimeClass> = {
  allowsUnconditionalUpdate: false,
  allowsCreateOnUpdate: true,
  validate: ({ handler = '', overhead, scheduling }) =>
    ratcheting([
      ...(handler === '' && isEnabled('runtimeClassErrorsAreDeclarative')
        ? [required('handler')]
        : invalidTexts('handler', handler, dnsLabelErrors(handler))),
      ...validateResources({ limits: overhead?.podFixed }, new Set(), 'overhead'),
      ...validateLabels(scheduling?.nodeSelector, 'scheduling.nodeSelector'),
      ...validateUniqueTolerations(scheduling?.tolerations ?? [], 'scheduling.tolerations'),
    ]),
  warnings: ({ scheduling }) =>
    Object.keys(scheduling?.nodeSelector ?? {}).flatMap((key) => nodeLabelWarnings(key, 'scheduling.nodeSelector: ')),
  validateUpdate: ({ handler }, old) => validateImmutable(handler, old.handler, 'handler'),
};

function validateUniqueTolerations(tolerations: readonly Toleration[], path: string): FieldError[] {
  const keyOf = ({ key, operator, value, effect }: Toleration) => ({ key, operator, value, effect });
  const repeats = repeatsIn(tolerations, (toleration) => canonicalJson(keyOf(toleration)));
  return [
    ...validateTolerations(
      tolerations,
      isEnabled('runtimeClassTolerationPathsAreShort') ? path : `${path}.tolerations`,
    ),
    ...tolerations.flatMap((toleration, i) =>
      repeats.has(i) ? [duplicateValue(`${path}[${i}]`, internalValue('core.v1.Toleration', toleration))] : [],
    ),
  ];
}
