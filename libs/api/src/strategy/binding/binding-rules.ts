import { type FieldError, invalidTexts, notSupported, required } from '../../errors/field-error.ts';
import type { Binding } from '../../generated/kinds.ts';
import { isEnabled } from '../../release/current-release.ts';
import { dnsSubdomainErrors } from '../../selectors/label-format.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateAnnotations, validateLabels } from '../object-meta/object-meta-validation.ts';

export const bindingRules: KindRules<Binding> = {
  validate: validateBindingTarget,
};

/** A pod is bound to a node, and to nothing else. */
export function validateBindingTarget({ target, metadata }: Binding): FieldError[] {
  const { kind, name } = target ?? {};
  return [
    ...(kind && kind !== 'Node' ? [notSupported('target.kind', kind, ['Node', '<empty>'])] : []),
    ...(name ? [] : [required('target.name')]),
    ...(name && (kind || 'Node') === 'Node' && isEnabled('bindingsValidateNodeNames')
      ? invalidTexts('target.name', name, dnsSubdomainErrors(name))
      : []),
    ...(isEnabled('bindingsValidateMetadata')
      ? [
          ...validateAnnotations(metadata?.annotations, 'metadata.annotations'),
          ...validateLabels(metadata?.labels, 'metadata.labels'),
        ]
      : []),
  ];
}
