import {
  duplicateValue,
  type FieldError,
  forbiddenField,
  invalidTexts,
  invalidValue,
  notSupported,
  required,
} from '../../errors/field-error.ts';
import type { TopologySpreadConstraint } from '../../generated/kinds.ts';
import { isEnabled } from '../../release/current-release.ts';
import { qualifiedNameErrors } from '../../selectors/label-format.ts';
import { validateGivenChoice } from '../choice-validation.ts';
import { checkEach } from '../field-validation.ts';
import { validateLabelSelector } from '../object-meta/label-selector-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateLabelKeys } from './pod-affinity-validation.ts';

const actions = ['DoNotSchedule', 'ScheduleAnyway'];
const nodePolicies = ['Honor', 'Ignore'];
const positiveText = 'must be greater than zero';

export function validateTopologySpread(constraints: readonly TopologySpreadConstraint[], path: string): FieldError[] {
  const pairOf = ({ topologyKey = '', whenUnsatisfiable = '' }) => JSON.stringify([topologyKey, whenUnsatisfiable]);
  const lastIndexes = new Map(constraints.map((constraint, i) => [pairOf(constraint), i]));
  return checkEach(constraints, path, (constraint, at, i) => {
    const { maxSkew = 0, topologyKey = '', whenUnsatisfiable = '' } = constraint;
    const findings = maxSkew > 0 ? [] : [invalidValue(`${at}.maxSkew`, maxSkew, positiveText)];
    if (topologyKey === '') findings.push(required(`${at}.topologyKey`, 'can not be empty'));
    if (!actions.includes(whenUnsatisfiable)) {
      findings.push(notSupported(`${at}.whenUnsatisfiable`, whenUnsatisfiable, actions));
    }
    const repeated = (lastIndexes.get(pairOf(constraint)) ?? i) > i;
    if (repeated) {
      const field = `${at}.{topologyKey, whenUnsatisfiable}`;
      findings.push(duplicateValue(field, `{${topologyKey}, ${whenUnsatisfiable}}`));
    }
    return [
      ...findings,
      ...validateMinDomains(constraint, `${at}.minDomains`),
      ...validateGivenChoice(constraint.nodeAffinityPolicy, nodePolicies, `${at}.nodeAffinityPolicy`),
      ...validateGivenChoice(constraint.nodeTaintsPolicy, nodePolicies, `${at}.nodeTaintsPolicy`),
      ...ratcheting(validateMatchLabelKeys(constraint, at)),
      ...validateLabelSelector(constraint.labelSelector, `${at}.labelSelector`),
    ];
  });
}

function validateMinDomains({ minDomains, whenUnsatisfiable }: TopologySpreadConstraint, field: string): FieldError[] {
  if (minDomains === undefined) return [];
  const findings = minDomains > 0 ? [] : [invalidValue(field, minDomains, positiveText)];
  if (whenUnsatisfiable === 'DoNotSchedule') return findings;
  const text = `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${whenUnsatisfiable}`;
  return [...findings, invalidValue(field, minDomains, text)];
}

/** The pod's own values have been added to the selector as expressions of one value: what else names the key is the client's. */
function validateMatchLabelKeys(
  { matchLabelKeys = [], labelSelector }: TopologySpreadConstraint,
  constraintPath: string,
): FieldError[] {
  if (matchLabelKeys.length === 0) return [];
  const isMerged = isEnabled('MatchLabelKeysInPodTopologySpreadSelectorMerge');
  if (isMerged && isEnabled('spreadLabelKeysAreValidatedLikeAffinity')) {
    return validateLabelKeys({ matchLabelKeys, labelSelector }, constraintPath);
  }
  const path = `${constraintPath}.matchLabelKeys`;
  if (!labelSelector) return [forbiddenField(path, 'must not be specified when labelSelector is not set')];
  const expressions = Map.groupBy(labelSelector.matchExpressions ?? [], ({ key }) => key);
  return checkEach(matchLabelKeys, path, (key, at) => {
    const times = expressions.get(key)?.length ?? 0;
    const isSelected = key in (labelSelector.matchLabels ?? {}) || times > (isMerged ? 1 : 0);
    const findings = invalidTexts(at, key, qualifiedNameErrors(key));
    return isSelected
      ? [...findings, invalidValue(at, key, 'exists in both matchLabelKeys and labelSelector')]
      : findings;
  });
}
