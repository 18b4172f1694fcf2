import { duplicateValue, type FieldError, invalidValue } from '../../errors/field-error.ts';
import type { Container } from '../../generated/kinds.ts';
import { isEnabled } from '../../release/current-release.ts';
import { validateChoice } from '../choice-validation.ts';
import { ratcheting } from '../ratcheting.ts';

const resizableResources = ['cpu', 'memory'];
const resizePolicies = ['NotRequired', 'RestartContainer'];

/** What a change of a container's resources does to it. */
export function validateResizePolicy(
  policies: NonNullable<Container['resizePolicy']>,
  podRestartPolicy: string | undefined,
  path: string,
): FieldError[] {
  const subject = isEnabled('resizePolicyErrorsNameThePod') ? 'pod `restartPolicy`' : '`restartPolicy`';
  const seen = new Set<string>();
  return policies.flatMap(({ resourceName, restartPolicy }, i) => {
    const findings = seen.has(resourceName) ? [duplicateValue(`${path}[${i}]`, resourceName)] : [];
    seen.add(resourceName);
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
  return resizePolicy.flatMap(({ restartPolicy }, i) =>
    restartPolicy === 'RestartContainer'
      ? ratcheting([invalidValue(`${path}[${i}].restartPolicy`, restartPolicy, text)])
      : [],
  );
}
