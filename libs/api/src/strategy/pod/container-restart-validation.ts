import { type FieldError, forbiddenField, notSupported, required, tooMany } from '../../errors/field-error.ts';
import type { Container } from '../../generated/kinds.ts';
import { isEnabled } from '../../release/current-release.ts';
import { validateGivenChoice } from '../choice-validation.ts';
import { ratcheting } from '../ratcheting.ts';

const restartPolicies = ['Always', 'Never', 'OnFailure'];
const operators = ['In', 'NotIn'];
const rulesMax = 20;
const exitCodesMax = 255;

type Rule = NonNullable<Container['restartPolicyRules']>[number];

export function validateContainerRestartPolicy(container: Container, path: string): FieldError[] {
  if (isEnabled('ContainerRestartRules') || container.restartPolicy === undefined)
    return validatePolicy(container, path);
  return ratcheting([forbiddenField(`${path}.restartPolicy`, 'may not be set for non-init containers')]);
}

export function validateInitContainerRestartPolicy(container: Container, path: string): FieldError[] {
  const { restartPolicy, restartPolicyRules: rules = [] } = container;
  if (!isEnabled('ContainerRestartRules'))
    return ratcheting(validateGivenChoice(restartPolicy, ['Always'], `${path}.restartPolicy`));
  if (restartPolicy !== 'Always' || rules.length === 0 || isEnabled('RestartAllContainersOnContainerExits'))
    return validatePolicy(container, path);
  const text = 'restartPolicyRules are not allowed for init containers with restart policy Always';
  return ratcheting([forbiddenField(`${path}.restartPolicyRules`, text)]);
}

/** When a container of its own accord is started again, regardless of its pod. */
function validatePolicy(container: Container, path: string): FieldError[] {
  const { restartPolicy, restartPolicyRules: rules = [] } = container;
  const field = `${path}.restartPolicyRules`;
  const findings: FieldError[] = [];
  if (restartPolicy === undefined && rules.length > 0) {
    findings.push(required(`${path}.restartPolicy`, 'must specify restartPolicy when restart rules are used'));
  }
  findings.push(...validateGivenChoice(restartPolicy, restartPolicies, `${path}.restartPolicy`));
  if (rules.length > rulesMax) findings.push(tooMany(field, rules.length, rulesMax));
  return [...findings, ...rules.flatMap((rule, i) => validateRule(rule, `${field}[${i}]`))];
}

function validateRule({ action, exitCodes }: Rule, path: string): FieldError[] {
  const actions = isEnabled('RestartAllContainersOnContainerExits') ? ['Restart', 'RestartAllContainers'] : ['Restart'];
  const findings = ratcheting(validateGivenChoice(action ?? '', actions, `${path}.action`));
  if (exitCodes === undefined) return [...findings, required(`${path}.exitCodes`, 'must be specified')];
  const { operator, values = [] } = exitCodes;
  if (!operators.includes(operator)) {
    findings.push(notSupported(`${path}.exitCodes.operator`, operator ?? '', operators));
  }
  if (values.length > exitCodesMax) {
    findings.push(tooMany(`${path}.exitCodes.values`, values.length, exitCodesMax));
  }
  return findings;
}
