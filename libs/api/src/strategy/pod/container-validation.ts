import { duplicateValue, type FieldError, forbiddenField, required } from '../../errors/field-error.ts';
import { findingsOfEach } from '../../errors/findings.ts';
import type { Container, EphemeralContainer } from '../../generated/kinds.ts';
import { dnsLabelErrors } from '../../selectors/label-format.ts';
import { isSidecar } from '../../status/pod-predicates.ts';
import { validateChoice } from '../choice-validation.ts';
import { validateRequiredFormat } from '../field-validation.ts';
import { repeatsIn } from '../repeats.ts';
import { validateContainerRestartPolicy, validateInitContainerRestartPolicy } from './container-restart-validation.ts';
import { validateEnv, validateEnvFrom } from './env-validation.ts';
import { validateDevices, validateMounts } from './mount-validation.ts';
import type { PodContext } from './pod-context.ts';
import { validateContainerPorts, validateHostPortConflicts } from './port-validation.ts';
import { validateProbes } from './probe-validation.ts';
import { validateInitResizePolicy, validateResizePolicy } from './resize-policy-validation.ts';
import { validateResources } from './resources-validation.ts';
import { validateSecurityContext } from './security-context-validation.ts';

export const pullPolicies = ['Always', 'IfNotPresent', 'Never'];
const messagePolicies = ['File', 'FallbackToLogsOnError'];

/** The regular containers of a pod: each by itself, and what they must not share. */
export function validateContainers(containers: readonly Container[], pod: PodContext, path: string): FieldError[] {
  if (containers.length === 0) return [required(path)];
  const repeats = repeatsIn(containers, ({ name }) => name);
  const findings = findingsOfEach(containers, (container, i) => {
    const at = `${path}[${i}]`;
    return [
      ...validateCommon(container, pod, at),
      ...(repeats.has(i) ? [duplicateValue(`${at}.name`, container.name)] : []),
      ...validateProbes(container, pod, at),
      ...validateContainerRestartPolicy(container, at),
    ];
  });
  return [...findings, ...validateHostPortConflicts(containers, path)];
}

/** Names are unique among regular and init containers. Init containers run one by one, so each has the ports to itself. */
export function validateInitContainers(
  containers: readonly Container[],
  regular: readonly Container[],
  pod: PodContext,
  path: string,
): FieldError[] {
  const names = new Set(regular.map(({ name }) => name));
  return findingsOfEach(containers, (container, i) => {
    const at = `${path}[${i}]`;
    return [
      ...validateCommon(container, pod, at),
      ...validateInitContainerRestartPolicy(container, at),
      ...validateUnique(container.name, names, `${at}.name`),
      ...validateHostPortConflicts([container], path),
      ...(isSidecar(container) ? validateProbes(container, pod, at) : validateNoProbes(container, at)),
      ...(isSidecar(container) ? [] : validateInitResizePolicy(container, `${at}.resizePolicy`)),
    ];
  });
}

/** What containers of every sort must hold. */
export function validateCommon(container: Container | EphemeralContainer, pod: PodContext, path: string): FieldError[] {
  return [
    ...validateRequiredFormat(container.name, dnsLabelErrors, `${path}.name`),
    ...(container.image ? [] : [required(`${path}.image`)]),
    ...validateChoice(container.terminationMessagePolicy, messagePolicies, `${path}.terminationMessagePolicy`),
    ...validateContainerPorts(container.ports ?? [], `${path}.ports`),
    ...validateEnv(container.env ?? [], `${path}.env`),
    ...validateEnvFrom(container.envFrom ?? [], `${path}.envFrom`),
    ...validateMounts(container, pod.volumes, `${path}.volumeMounts`),
    ...validateDevices(container, pod.volumes, `${path}.volumeDevices`),
    ...validateChoice(container.imagePullPolicy, pullPolicies, `${path}.imagePullPolicy`),
    ...validateResources(container.resources, pod.claimNames, `${path}.resources`),
    ...validateResizePolicy(container.resizePolicy ?? [], pod.restartPolicy, `${path}.resizePolicy`),
    ...validateSecurityContext(container.securityContext, pod.hostUsers, `${path}.securityContext`),
  ];
}

export function validateUnique(name: string, names: Set<string>, field: string): FieldError[] {
  if (names.has(name)) return [duplicateValue(field, name)];
  if (name) names.add(name);
  return [];
}

function validateNoProbes(container: Container, path: string): FieldError[] {
  return (['lifecycle', 'livenessProbe', 'readinessProbe', 'startupProbe'] as const)
    .filter((field) => container[field])
    .map((field) =>
      forbiddenField(`${path}.${field}`, 'may not be set for init containers without restartPolicy=Always'),
    );
}
