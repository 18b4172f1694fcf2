import {
  duplicateValue,
  type FieldError,
  forbiddenField,
  invalidTexts,
  required,
  tooLong,
} from '../../errors/field-error.ts';
import type { ObjectMeta, PodSpec } from '../../generated/kinds.ts';
import { isEnabled } from '../../release/current-release.ts';
import { dnsLabelErrors, dnsSubdomainErrors, qualifiedNameErrors } from '../../selectors/label-format.ts';
import { validateChoice } from '../choice-validation.ts';
import { checkEach, validateBetween, validateGivenFormat, validateOptionalFormat } from '../field-validation.ts';
import { validateLabels } from '../object-meta/object-meta-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import { repeatsIn } from '../repeats.ts';
import { validateContainers, validateInitContainers } from './container-validation.ts';
import { containersOf } from './containers-of.ts';
import { validateDnsConfig, validateHostAliases } from './dns-validation.ts';
import { validateEnvFileVolumes } from './env-validation.ts';
import { validateEphemeralContainers } from './ephemeral-container-validation.ts';
import { validateNodeAffinity } from './node-selector-validation.ts';
import { validatePodAffinities } from './pod-affinity-validation.ts';
import { podContextOf } from './pod-context.ts';
import { validatePodOs } from './pod-os-validation.ts';
import { validatePodResources } from './pod-resources-validation.ts';
import { validateHostNetworkPorts } from './port-validation.ts';
import { validateResourceClaims } from './resource-claims-validation.ts';
import { validateResources } from './resources-validation.ts';
import { validatePodSecurityContext } from './security-context-validation.ts';
import { validateTolerations } from './toleration-validation.ts';
import { validateTopologySpread } from './topology-spread-validation.ts';
import { validateVolumes } from './volume-validation.ts';
import { validateHostProcess } from './windows-options-validation.ts';

const restartPolicies = ['Always', 'OnFailure', 'Never'];
const dnsPolicies = ['ClusterFirstWithHostNet', 'ClusterFirst', 'Default', 'None'];
const preemptionPolicies = ['PreemptLowerPriority', 'Never'];
export const deadlineSecondsMax = 2 ** 31 - 1;
const hostnameOverrideLengthMax = 64;

/** A pod's spec, in a pod and in a template. `path` is `spec` or `spec.template.spec`; `metadata` is absent in templates. */
export function validatePodSpec(spec: PodSpec, path: string, metadata?: ObjectMeta): FieldError[] {
  const { volumes, findings } = validateVolumes(spec.volumes ?? [], metadata?.name ?? '', `${path}.volumes`);
  const pod = podContextOf(spec, volumes);
  const grace = spec.terminationGracePeriodSeconds;
  return [
    ...(grace === undefined ? [required(`${path}.terminationGracePeriodSeconds`)] : []),
    ...findings,
    ...validateResourceClaims(spec.resourceClaims ?? [], metadata, `${path}.resourceClaims`),
    ...validateContainers(spec.containers ?? [], pod, `${path}.containers`),
    ...validateInitContainers(spec.initContainers ?? [], spec.containers ?? [], pod, `${path}.initContainers`),
    ...validateEphemeralContainers(spec, pod, `${path}.ephemeralContainers`),
    ...validatePodResources(spec, pod.claimNames, `${path}.resources`),
    ...validateHostNetworkPorts(spec, metadata !== undefined, path),
    ...validateChoice(spec.restartPolicy, restartPolicies, `${path}.restartPolicy`),
    ...validateChoice(spec.dnsPolicy, dnsPolicies, `${path}.dnsPolicy`),
    ...validateLabels(spec.nodeSelector, `${path}.nodeSelector`),
    ...validatePodSecurityContext(spec, `${path}.securityContext`),
    ...validateNodeAffinity(spec.affinity?.nodeAffinity, `${path}.affinity.nodeAffinity`),
    ...validatePodAffinities(spec.affinity, `${path}.affinity`),
    ...validateDnsConfig(spec, `${path}.dnsConfig`),
    ...validateGates(spec, path),
    ...validateTopologySpread(spec.topologySpreadConstraints ?? [], `${path}.topologySpreadConstraints`),
    ...validateHostProcess(spec, path),
    ...validateHostUsers(spec, path),
    ...validateUserNamespaceDevices(spec, path),
    ...validateHostnameOverride(spec, `${path}.hostnameOverride`),
    ...validateOptionalFormat(spec.serviceAccountName, dnsSubdomainErrors, `${path}.serviceAccountName`),
    ...validateOptionalFormat(spec.nodeName, dnsSubdomainErrors, `${path}.nodeName`),
    ...validateBetween(spec.activeDeadlineSeconds, 1, deadlineSecondsMax, `${path}.activeDeadlineSeconds`),
    ...validateOptionalFormat(spec.hostname, dnsLabelErrors, `${path}.hostname`),
    ...validateOptionalFormat(spec.subdomain, dnsLabelErrors, `${path}.subdomain`),
    ...validateTolerations(spec.tolerations ?? [], `${path}.tolerations`),
    ...validateHostAliases(spec.hostAliases ?? [], `${path}.hostAliases`),
    ...validateOptionalFormat(spec.priorityClassName, dnsSubdomainErrors, `${path}.priorityClassName`),
    // Earlier releases stored an empty one.
    ...ratcheting(validateGivenFormat(spec.runtimeClassName, dnsSubdomainErrors, `${path}.runtimeClassName`)),
    ...(spec.preemptionPolicy === undefined
      ? []
      : validateChoice(spec.preemptionPolicy, preemptionPolicies, `${path}.preemptionPolicy`)),
    ...validateResources(spec.overhead && { limits: spec.overhead }, new Set(), `${path}.overhead`),
    ...validatePodOs(spec, path),
    ...validateEnvFileVolumes(spec, path),
  ];
}

/** Conditions that a pod waits for: to be scheduled, and to be ready. */
function validateGates({ readinessGates = [], schedulingGates = [] }: PodSpec, path: string): FieldError[] {
  const repeats = repeatsIn(schedulingGates, ({ name = '' }) => name);
  return [
    ...checkEach(readinessGates, `${path}.readinessGates`, ({ conditionType = '' }, at) =>
      invalidTexts(`${at}.conditionType`, conditionType, qualifiedNameErrors(conditionType)),
    ),
    ...checkEach(schedulingGates, `${path}.schedulingGates`, ({ name = '' }, at, i) => [
      ...invalidTexts(at, name, qualifiedNameErrors(name)),
      ...(repeats.has(i) ? [duplicateValue(at, name)] : []),
    ]),
  ];
}

/** A user namespace of its own does not go with other namespaces of the host. */
function validateHostUsers(spec: PodSpec, path: string): FieldError[] {
  if (spec.hostUsers !== false) return [];
  const shared = [
    ['hostNetwork', spec.hostNetwork],
    ['HostPID', spec.hostPID],
    ['HostIPC', spec.hostIPC],
  ] as const;
  const text = `when \`${isEnabled('hostUsersErrorsUseFieldName') ? 'hostUsers' : 'pod.Spec.HostUsers'}\` is false`;
  return shared.filter(([, isShared]) => isShared).map(([field]) => forbiddenField(`${path}.${field}`, text));
}

function validateUserNamespaceDevices(spec: PodSpec, path: string): FieldError[] {
  if (spec.hostUsers !== false || !isEnabled('userNamespacesForbidVolumeDevices')) return [];
  const withDevices = containersOf(spec, path).filter(({ container }) => container.volumeDevices?.length);
  return ratcheting(
    withDevices.map(({ path: at }) => forbiddenField(`${at}.volumeDevices`, 'when `hostUsers` is false')),
  );
}

function validateHostnameOverride(spec: PodSpec, field: string): FieldError[] {
  const { hostnameOverride: override } = spec;
  if (override === undefined) return [];
  const conflicts = (['setHostnameAsFQDN', 'hostNetwork'] as const).filter((name) => spec[name]);
  return [
    ...conflicts.map((name) => forbiddenField(field, `may not be specified when ${name} is true`)),
    ...(override.length > hostnameOverrideLengthMax ? [tooLong(field, hostnameOverrideLengthMax)] : []),
    ...invalidTexts(field, override, dnsSubdomainErrors(override)),
  ];
}
