import {
  duplicateValue,
  type FieldError,
  forbiddenField,
  invalidTexts,
  invalidValue,
  required,
} from '../../errors/field-error.ts';
import type { TopologySelectorTerm } from '../../generated/core-v1.ts';
import type { StorageClass } from '../../generated/kinds.ts';
import { canonicalJson } from '../../object/canonical-json.ts';
import { deepEqual } from '../../object/deep-equal.ts';
import { isEnabled } from '../../release/current-release.ts';
import { qualifiedNameErrors } from '../../selectors/label-format.ts';
import { validateGivenChoice } from '../choice-validation.ts';
import { checkEach } from '../field-validation.ts';
import type { KindRules } from '../kind-rules.ts';
import { immutableText, validateImmutable } from '../object-meta/object-meta-validation.ts';
import { nodeLabelWarnings } from '../pod/node-label-warnings.ts';
import { ratcheting } from '../ratcheting.ts';
import { repeatsIn } from '../repeats.ts';
import { validateDriver, validateParameters } from './class-parameters-validation.ts';

const reclaimPolicies = ['Delete', 'Retain'];
const bindingModes = ['Immediate', 'WaitForFirstConsumer'];

export const storageClassRules: KindRules<StorageClass> = {
  validate: (storageClass) => ratcheting(validateStorageClass(storageClass)),
  warnings: ({ allowedTopologies = [] }) =>
    checkEach(allowedTopologies, 'allowedTopologies', ({ matchLabelExpressions = [] }, where) =>
      checkEach(matchLabelExpressions, `${where}.matchLabelExpressions`, ({ key }, at) =>
        nodeLabelWarnings(key, `${at}.key: `),
      ),
    ),
  validateUpdate: (storageClass, old) => [
    ...(['parameters', 'provisioner', 'reclaimPolicy'] as const)
      .filter((name) => !deepEqual(storageClass[name], old[name]))
      .map((name) =>
        isEnabled('storageClassUpdatesAreInvalid')
          ? invalidValue(name, storageClass[name] ?? null, immutableText)
          : forbiddenField(name, `updates to ${name} are forbidden.`),
      ),
    ...validateImmutable(storageClass.volumeBindingMode, old.volumeBindingMode, 'volumeBindingMode'),
  ],
};

function validateStorageClass(storageClass: StorageClass): FieldError[] {
  const { provisioner, parameters = {}, reclaimPolicy, volumeBindingMode, allowedTopologies = [] } = storageClass;
  return [
    ...validateDriver(provisioner, 'provisioner'),
    ...validateParameters(parameters, 'parameters'),
    ...(reclaimPolicy ? validateGivenChoice(reclaimPolicy, reclaimPolicies, 'reclaimPolicy') : []),
    ...validateGivenChoice(volumeBindingMode, bindingModes, 'volumeBindingMode'),
    ...validateTopologies(allowedTopologies, 'allowedTopologies'),
  ];
}

function validateTopologies(terms: readonly TopologySelectorTerm[], path: string): FieldError[] {
  const repeats = repeatsIn(terms, (term) => canonicalJson(valuesByKey(term)));
  return terms.flatMap((term, i) => {
    const at = `${path}[${i}].matchLabelExpressions`;
    // Upstream takes an empty term for a duplicate.
    const repeated = repeats.has(i) || !term.matchLabelExpressions?.length;
    return [...validateTopology(term, at), ...(repeated ? [duplicateValue(at, '')] : [])];
  });
}

function validateTopology({ matchLabelExpressions = [] }: TopologySelectorTerm, path: string): FieldError[] {
  const repeats = repeatsIn(matchLabelExpressions, ({ key = '' }) => key);
  return checkEach(matchLabelExpressions, path, ({ key = '', values = [] }, at, i) => [
    ...(values.length === 0 ? [required(`${at}.values`)] : []),
    ...[...repeatsIn(values)].map((j) => duplicateValue(`${at}.values[${j}]`, values[j])),
    ...invalidTexts(`${at}.key`, key, qualifiedNameErrors(key)),
    ...(repeats.has(i) ? [duplicateValue(`${at}.key`, key)] : []),
  ]);
}

function valuesByKey({ matchLabelExpressions = [] }: TopologySelectorTerm): Record<string, string[]> {
  return Object.fromEntries(matchLabelExpressions.map(({ key, values }) => [key, [...(values ?? [])].sort()]));
}
