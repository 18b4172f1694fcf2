import { invalidTexts } from '../../errors/field-error.ts';
import type { CSIStorageCapacity } from '../../generated/kinds.ts';
import { Quantity } from '../../quantity/quantity.ts';
import { dnsSubdomainErrors } from '../../selectors/label-format.ts';
import { validateImmutableObject } from '../internal-value/internal-value.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateLabelSelector } from '../object-meta/label-selector-validation.ts';
import { validateImmutable } from '../object-meta/object-meta-validation.ts';
import { nodeLabelWarnings, nodeSelectorTermWarnings } from '../pod/node-label-warnings.ts';
import { ratcheting } from '../ratcheting.ts';

export const csiStorageCapacityRules: KindRules<CSIStorageCapacity> = {
  allowsUnconditionalUpdate: false,
  validate: ({ nodeTopology, storageClassName = '', capacity }) => {
    const negative = capacity !== undefined && (Quantity.tryParse(capacity)?.sign() ?? 0) < 0;
    return [
      ...validateLabelSelector(nodeTopology, 'nodeTopology'),
      ...invalidTexts('storageClassName', storageClassName, dnsSubdomainErrors(storageClassName)),
      ...(negative ? ratcheting(invalidTexts('capacity', capacity, ['must be greater than or equal to 0'])) : []),
    ];
  },
  warnings: ({ nodeTopology = {} }) => [
    ...nodeSelectorTermWarnings(nodeTopology, 'nodeTopology'),
    ...Object.keys(nodeTopology.matchLabels ?? {}).flatMap((key) =>
      nodeLabelWarnings(key, `nodeTopology.matchLabels.${key}: `),
    ),
  ],
  validateUpdate: (capacity, old) => [
    ...validateImmutableObject('meta.v1.LabelSelector', capacity.nodeTopology, old.nodeTopology, 'nodeTopology'),
    ...validateImmutable(capacity.storageClassName, old.storageClassName, 'storageClassName'),
  ],
};
