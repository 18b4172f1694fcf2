import { duplicateValue, type FieldError, invalidValue } from '../../errors/field-error.ts';
import type { Container } from '../../generated/kinds.ts';
import { isEnabled } from '../../release/current-release.ts';
import { validateChoice } from '../choice-validation.ts';
import { checkEach } from '../field-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import { repeatsIn } from '../repeats.ts';

const resizableResources = ['cpu', 'memory'];
const resizePolicies = ['NotRequired', 'RestartContainer'];

/** What a change of a container's resources does to it. */
export function validateResizePolicy(
  policies: NonNullable<Container['resizePolicy']>,
  podRestartPolicy: string | undefined,
  path: string,
): FieldError[] {
  const subject = isEnabled('resizePolicyErrorsNameThePod') ? 'pod `restartPolicy`' : '`restartPolicy`';
  const repeats = repeatsIn(policies, ({ resourceName }) => resourceName);
  return checkEach(policies, path, ({ resourceName, restartPolicy }, at, i) => {
    const findings = repeats.has(i) ? [duplicateValue(at, resourceName)] : [];
    findings.push(...validateChoice(resourceName, resizableResources, path));
    findings.push(...validateChoice(restartPolicy, resizePolicies, path));
    if (podRestartPolicy === 'Never' && restartPolicy !== 'NotRequired') {
      const text = `must be 'NotRequired' when ${subject} is 'Never'`;
      findings.push(invalidValue(path, restartPolicy ?? '', text));
    }
    return findings;
  });
}

/** Of an init container that is not a sidecar. */
export function validateInitResizePolicy({ resizePolicy = [] }: Container, path: string): FieldError[] {
  if (!isEnabled('initContainersCannotRestartOnResize')) return [];
  const text = "must not be set to 'RestartContainer' for non-sidecar initContainers";
  return checkEach(resizePolicy, path, ({ restartPolicy }, at) =>
    restartPolicy === 'RestartContainer' ? ratcheting([invalidValue(`${at}.restartPolicy`, restartPolicy, text)]) : [],
  );
}
