import {
  duplicateValue,
  type FieldError,
  forbiddenField,
  internalField,
  invalidTexts,
  invalidValue,
  notSupported,
  required,
  tooLong,
} from '../../errors/field-error.ts';
import type { Container, ContainerStatus, Pod, PodSpec } from '../../generated/kinds.ts';
import { isEnabled } from '../../release/current-release.ts';
import { dnsSubdomainErrors, qualifiedNameErrors } from '../../selectors/label-format.ts';
import { isSidecar } from '../../status/pod-predicates.ts';
import { checkEach, validateGivenFormat } from '../field-validation.ts';
import { validateImmutable } from '../object-meta/object-meta-validation.ts';
import { withoutRatcheted } from '../ratcheting.ts';
import { repeatsIn } from '../repeats.ts';
import { isDualStack, validateIp } from '../service/ip-validation.ts';
import { standardIp, validateLegacyIp } from '../service/legacy-ip-fields.ts';
import { validateExtendedClaimStatus } from './extended-claim-status-validation.ts';
import { validateId } from './id-validation.ts';
import { validatePodAnnotations, validatePodAnnotationsUpdate } from './pod-annotations-validation.ts';

const systemConditions: ReadonlySet<string> = new Set(['PodScheduled', 'Ready', 'Initialized']);
const healthMessageBytesMax = 1024;
const healths = ['Healthy', 'Unhealthy', 'Unknown'];

/** What a kubelet, or anybody else, may report of a pod. */
export function validatePodStatus(pod: Pod, old: Pod): FieldError[] {
  const { status, spec } = pod;

  const { annotations } = pod.metadata;
  return [
    ...validatePodAnnotationsUpdate(annotations, old.metadata.annotations),
    ...validatePodAnnotations(annotations, spec, 'metadata.annotations'),
    ...checkEach(status.conditions, 'status.conditions', ({ type, observedGeneration }, at, i) => [
      ...validateObservedGeneration(observedGeneration, old.status.conditions?.[i]?.observedGeneration, at),
      ...(systemConditions.has(type) ? [] : invalidTexts(`${at}.Type`, type, qualifiedNameErrors(type))),
    ]),
    ...validateNomination(status.nominatedNodeName, old),
    ...validateObservedGeneration(status.observedGeneration, old.status.observedGeneration, 'status'),
    ...validateImmutable(status.qosClass ?? '', old.status.qosClass ?? '', 'status.qosClass'),
    ...validateTransitions(pod, old),
    ...validateClaimStatuses(status.resourceClaimStatuses ?? [], spec),
    ...withoutRatcheted(validateExtendedClaimStatus(pod), () => validateExtendedClaimStatus(old)),
    ...withoutRatcheted(validateAddresses(pod), () => validateAddresses(old)),
    ...validateContainerStatuses(pod),
  ];
}

/** Earlier releases stored negative ones. */
function validateObservedGeneration(
  generation: number | undefined,
  old: number | undefined,
  path: string,
): FieldError[] {
  if ((generation ?? 0) >= 0 || generation === old) return [];
  return [invalidValue(`${path}.observedGeneration`, generation, 'must be a non-negative integer')];
}

function validateNomination(node: string | undefined, old: Pod): FieldError[] {
  if (!node || node === old.status.nominatedNodeName) return [];
  const field = 'status.nominatedNodeName';
  const findings = invalidTexts(field, node, dnsSubdomainErrors(node));
  if (!old.spec.nodeName || !isEnabled('ClearingNominatedNodeNameAfterBinding')) return findings;
  return [...findings, forbiddenField(field, 'may not be set on pods that are already bound to a node')];
}

/** A container that has ended for good does not run again. */
function validateTransitions({ status }: Pod, { status: old, spec }: Pod): FieldError[] {
  const lists = ['containerStatuses', 'initContainerStatuses', 'ephemeralContainerStatuses'] as const;
  const mayRestartAll = [...(spec.initContainers ?? []), ...(spec.containers ?? [])].some(({ restartPolicyRules }) =>
    restartPolicyRules?.some(({ action }) => action === 'RestartAllContainers'),
  );
  return lists.flatMap((list) => {
    if (mayRestartAll && list !== 'ephemeralContainerStatuses') return [];
    const podPolicy = list === 'ephemeralContainerStatuses' ? 'Never' : spec.restartPolicy;
    const containers = list === 'initContainerStatuses' ? spec.initContainers : spec.containers;
    const named = Map.groupBy(containers ?? [], ({ name }) => name);
    const running = new Set(status[list]?.filter(({ state }) => !state?.terminated).map(({ name }) => name));
    return checkEach(old[list], `status.${list}`, (before, at) => {
      const container = named.get(before.name)?.[0];
      const ended = before.state?.terminated;
      if (!ended || mayRestart(container, podPolicy, ended.exitCode)) return [];
      const revived = running.has(before.name);
      const field = `${at}.state`;
      return revived ? [forbiddenField(field, 'may not be transitioned to non-terminated state')] : [];
    });
  });
}

function mayRestart(container: Container | undefined, podPolicy: string | undefined, exitCode: number): boolean {
  if (container && (isSidecar(container) || (container.restartPolicyRules?.length ?? 0) > 0)) return true;
  const policy = container?.restartPolicy ?? podPolicy;
  return podPolicy === 'Always' || policy === 'Always' || (policy === 'OnFailure' && exitCode !== 0);
}

function validateClaimStatuses(
  statuses: NonNullable<Pod['status']['resourceClaimStatuses']>,
  { resourceClaims = [] }: PodSpec,
): FieldError[] {
  const repeats = repeatsIn(statuses, ({ name }) => name);
  const claimNames = new Set(resourceClaims.map(({ name }) => name));
  return checkEach(statuses, 'status.resourceClaimStatuses', ({ name, resourceClaimName }, where, i) => {
    const field = `${where}.name`;
    const findings: FieldError[] = [];
    if (!claimNames.has(name)) {
      findings.push(invalidValue(field, name, 'must match the name of an entry in `spec.resourceClaims`'));
    }
    if (repeats.has(i)) findings.push(duplicateValue(field, name));
    const at = isEnabled('claimStatusErrorsNameTheirField') ? field.replace(/name$/, 'resourceClaimName') : field;
    return [...findings, ...validateGivenFormat(resourceClaimName, dnsSubdomainErrors, at)];
  });
}

function validateAddresses({ status }: Pod): FieldError[] {
  const { podIPs = [], hostIPs = [], hostIP = '' } = status;
  const findings = validateIps(podIPs, 'status.podIPs');
  const first = hostIPs[0]?.ip;
  if (first !== undefined && first !== hostIP) {
    findings.push(invalidValue('status.hostIPs[0].ip', first, 'must be equal to `hostIP`'));
  }
  return [...findings, ...validateIps(hostIPs, 'status.hostIPs')];
}

/** At most one address of each family. */
function validateIps(addresses: readonly { ip: string }[], field: string): FieldError[] {
  const ips = addresses.map(({ ip }) => ip);
  const findings = checkEach(ips, field, (ip, at) => validateLegacyIp(ip, at));
  if (ips.length < 2) return findings;
  const malformed = ips.find((ip) => validateIp(standardIp(ip), field).length > 0);
  if (malformed !== undefined) {
    const cause = `invalid IP[${ips.indexOf(malformed)}]: ${malformed}`;
    findings.push(internalField(field, `failed to check for dual stack with error:${cause}`));
  } else if (ips.length === 2 && isDualStack(ips.map(standardIp))) return findings;
  return [
    ...findings,
    invalidValue(
      field,
      ips.map((IP) => ({ IP })),
      'may specify no more than one IP for each IP family',
    ),
  ];
}

function validateContainerStatuses({ status, spec }: Pod): FieldError[] {
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = status;
  const ephemeral = 'status.ephemeralContainerStatuses';
  return [
    ...validateUsers(containerStatuses, spec, 'status.containerStatuses'),
    ...validateUsers(initContainerStatuses, spec, 'status.initContainerStatuses'),
    ...validateUsers(ephemeralContainerStatuses, spec, ephemeral),
    ...validateDevices(containerStatuses, spec.containers, 'status.containerStatuses'),
    ...validateDevices(initContainerStatuses, spec.initContainers, 'status.initContainerStatuses'),
    ...checkEach(ephemeralContainerStatuses, ephemeral, ({ allocatedResourcesStatus = [] }, at) => {
      const field = `${at}.allocatedResourcesStatus`;
      return allocatedResourcesStatus.length === 0
        ? []
        : [forbiddenField(field, 'must not be specified in container status')];
    }),
  ];
}

function validateUsers(statuses: readonly ContainerStatus[], spec: PodSpec, path: string): FieldError[] {
  return checkEach(statuses, path, ({ user }, at) => {
    const field = `${at}.user.linux`;
    if (!user?.linux) return [];
    if (spec.os?.name === 'windows') return [forbiddenField(field, 'cannot be set for a windows pod')];
    const { uid, gid, supplementalGroups = [] } = user.linux;
    return [
      ...validateId(uid, `${field}.uid`),
      ...validateId(gid, `${field}.gid`),
      ...checkEach(supplementalGroups, `${field}.supplementalGroups`, validateId),
    ];
  });
}

/** The health of the devices that a container was given. */
function validateDevices(
  statuses: readonly ContainerStatus[],
  containers: readonly Container[] | undefined,
  path: string,
): FieldError[] {
  const named = new Map(containers?.toReversed().map((container) => [container.name, devicesOf(container)]));
  return checkEach(statuses, path, ({ name, allocatedResourcesStatus = [] }, place) => {
    const devices = named.get(name);
    return checkEach(
      allocatedResourcesStatus,
      `${place}.allocatedResourcesStatus`,
      ({ name: resource, resources = [] }, at) => {
        const problem = devices && deviceProblem(devices, resource);
        const ids = resources.map(({ resourceID }) => resourceID);
        const repeatedIds = repeatsIn(ids);
        return [
          ...(problem ? [invalidValue(`${at}.name`, resource, problem)] : []),
          ...checkEach(resources, `${at}.resources`, ({ health = '', resourceID, message }, where, k) => [
            ...(healths.includes(health) ? [] : [notSupported(`${where}.health`, health, healths)]),
            ...validateHealthMessage(message, `${where}.message`),
            ...(repeatedIds.has(k) ? [duplicateValue(`${where}.resourceID`, resourceID)] : []),
          ]),
        ];
      },
    );
  });
}

function validateHealthMessage(message: string | undefined, field: string): FieldError[] {
  if (message === '') return [required(field, 'must be non-empty if specified')];
  return Buffer.byteLength(message ?? '') > healthMessageBytesMax ? [tooLong(field, healthMessageBytesMax)] : [];
}

/** What a container asks for, by the names that its status uses. */
interface RequestedDevices {
  readonly requests: Readonly<Record<string, string>>;
  readonly claims: ReadonlySet<string>;
}

function devicesOf({ resources }: Container): RequestedDevices {
  const claims = resources?.claims?.map(({ name, request }) =>
    request ? `claim:${name}/${request}` : `claim:${name}`,
  );
  return { requests: resources?.requests ?? {}, claims: new Set(claims) };
}

function deviceProblem({ requests, claims }: RequestedDevices, name: string): string | undefined {
  if (!name.startsWith('claim:')) {
    return requests[name] === undefined ? "must match one of the container's resource requests" : undefined;
  }
  if (claims.has(name)) return undefined;
  return "must match one of the container's resource claims in a format 'claim:<claimName>/<request>' or 'claim:<claimName>' if request is empty";
}
