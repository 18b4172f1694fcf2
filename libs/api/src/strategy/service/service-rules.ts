import { type FieldError, forbiddenField, invalidValue } from '../../errors/field-error.ts';
import type { Service, ServiceSpec } from '../../generated/kinds.ts';
import { deepEqual } from '../../object/deep-equal.ts';
import { isEnabled } from '../../release/current-release.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateClusterIpsUpdate } from './cluster-ips-validation.ts';
import { cidrWarnings, ipWarnings } from './legacy-ip-fields.ts';
import { loadBalancerWarnings, validateLoadBalancerClass, validateServiceStatus } from './load-balancer-validation.ts';
import { serviceNameErrors } from './service-name.ts';
import {
  allocatesNodePorts,
  isExternallyAccessible,
  isHeadless,
  needsClusterIp,
  needsHealthCheckPort,
  needsNodePorts,
} from './service-needs.ts';
import { topologyHintsAnnotation, trafficPolicies, validateService } from './service-validation.ts';

export const serviceRules: KindRules<Service> = {
  nameErrors: serviceNameErrors,
  allowsCreateOnUpdate: true,
  prepareForCreate: (service) => {
    service.status = { loadBalancer: {} };
    const { spec } = service;
    dropInternalTrafficPolicy(spec);
    if (spec.clusterIP && !spec.clusterIPs?.length) spec.clusterIPs = [spec.clusterIP];
  },
  prepareForUpdate: (service, { spec: old }) => {
    const { spec } = service;
    if (spec.type !== 'LoadBalancer') service.status = { ...service.status, loadBalancer: {} };
    keepAllocated(spec, old);
    alignClusterIps(spec, old);
    dropWhatTypeDoesNotHave(spec, old);
    dropInternalTrafficPolicy(spec);
  },
  validate: (service, old) => [
    ...(old ? validateChange(service.spec, old.spec) : []),
    ...validateService(service, old),
  ],
  validateStatusUpdate: validateServiceStatus,
  warnings: warningsOfService,
  statusWarnings: loadBalancerWarnings,
};

/** A client that leaves allocated values out, as `kubectl replace` does, does not mean to give them back. */
function keepAllocated(spec: ServiceSpec, old: ServiceSpec): void {
  if (needsClusterIp(spec) && needsClusterIp(old)) {
    if (!spec.clusterIP && old.clusterIP) spec.clusterIP = old.clusterIP;
    if (!spec.clusterIPs?.length && old.clusterIPs) {
      spec.clusterIPs = old.clusterIPs;
    }
  }
  if (allocatesNodePorts(spec) && allocatesNodePorts(old)) keepNodePorts(spec, old);
  if (needsHealthCheckPort(spec) && needsHealthCheckPort(old) && old.healthCheckNodePort) {
    spec.healthCheckNodePort ||= old.healthCheckNodePort;
  }
}

/** Ports are told apart by their names: whatever else of them has changed. */
function keepNodePorts(spec: ServiceSpec, old: ServiceSpec): void {
  const before = new Map((old.ports ?? []).map(({ name = '', nodePort }) => [name, nodePort]));
  const kept = new Set((old.ports ?? []).map(({ nodePort }) => nodePort));
  const used = new Set((spec.ports ?? []).map(({ nodePort }) => nodePort).filter((port) => port && kept.has(port)));
  for (const port of spec.ports ?? []) {
    const nodePort = before.get(port.name ?? '');
    if (port.nodePort || !nodePort || used.has(nodePort)) continue;
    port.nodePort = nodePort;
  }
}

/** A client that knows only one of `clusterIP` and `clusterIPs` changes both by it. */
function alignClusterIps(spec: ServiceSpec, old: ServiceSpec): void {
  const sameList = deepEqual(spec.clusterIPs ?? [], old.clusterIPs ?? []);
  if (spec.clusterIP === old.clusterIP) {
    if (!spec.clusterIPs?.length && old.clusterIPs?.length) spec.clusterIPs = old.clusterIPs;
    return;
  }
  if (!sameList) return;
  if (!spec.clusterIP) delete spec.clusterIPs;
  else spec.clusterIPs = [spec.clusterIP];
}

/** A change of type gives back what the client only carried along from the old object. */
function dropWhatTypeDoesNotHave(spec: ServiceSpec, old: ServiceSpec): void {
  const dropSame = (...fields: readonly (keyof ServiceSpec)[]) => {
    for (const field of fields) if (deepEqual(spec[field], old[field])) delete spec[field];
  };
  if (!needsClusterIp(spec) && needsClusterIp(old)) {
    if (spec.clusterIP === old.clusterIP && deepEqual(spec.clusterIPs, old.clusterIPs))
      dropSame('clusterIP', 'clusterIPs');
    dropSame('ipFamilies', 'ipFamilyPolicy');
  }
  if (!needsNodePorts(spec) && needsNodePorts(old) && addsNoNodePort(spec, old)) {
    for (const port of spec.ports ?? []) delete port.nodePort;
  }
  if (!needsHealthCheckPort(spec) && needsHealthCheckPort(old)) dropSame('healthCheckNodePort');
  if (spec.type !== 'LoadBalancer' && old.type === 'LoadBalancer') {
    dropSame('allocateLoadBalancerNodePorts', 'loadBalancerClass');
  }
  if (!isExternallyAccessible(spec) && isExternallyAccessible(old)) dropSame('externalTrafficPolicy');
}

/** An ExternalName Service is never served with one. An unsupported value stays for validation to reject. */
function dropInternalTrafficPolicy(spec: ServiceSpec): void {
  if (spec.type === 'ExternalName' && trafficPolicies.includes(spec.internalTrafficPolicy ?? ''))
    delete spec.internalTrafficPolicy;
}

function addsNoNodePort({ ports = [] }: ServiceSpec, old: ServiceSpec): boolean {
  const before = new Set(old.ports?.map(({ nodePort }) => nodePort));
  return ports.every(({ nodePort }) => !nodePort || before.has(nodePort));
}

function validateChange(spec: ServiceSpec, old: ServiceSpec): FieldError[] {
  const findings = validateClusterIpsUpdate(spec, old);
  if (spec.type === 'LoadBalancer' && old.type === 'LoadBalancer' && spec.loadBalancerClass !== old.loadBalancerClass) {
    findings.push(invalidValue('spec.loadBalancerClass', spec.loadBalancerClass ?? null, 'may not change once set'));
  }
  findings.push(...validateLoadBalancerClass(spec));
  if (needsHealthCheckPort(spec) && needsHealthCheckPort(old) && spec.healthCheckNodePort !== old.healthCheckNodePort) {
    findings.push(forbiddenField('spec.healthCheckNodePort', 'field is immutable'));
  }
  return findings;
}

function warningsOfService({ metadata, spec }: Service): string[] {
  const warnings: string[] = [];
  const headless = spec.type === 'ClusterIP' && isHeadless(spec);
  const hasExternalIps = (spec.externalIPs?.length ?? 0) > 0;
  if (metadata.annotations?.[topologyHintsAnnotation] !== undefined) {
    const text = 'is deprecated, please use service.kubernetes.io/topology-mode instead';
    warnings.push(`annotation ${topologyHintsAnnotation} ${text}`);
  }
  if (headless && isEnabled('headlessServicesWarnOfIgnoredFields')) {
    if (spec.loadBalancerIP) warnings.push('spec.loadBalancerIP is ignored for headless services');
    if (hasExternalIps) warnings.push('spec.externalIPs is ignored for headless services');
    if (spec.sessionAffinity !== 'None') warnings.push('spec.SessionAffinity is ignored for headless services');
  }
  if (hasExternalIps && !headless && spec.type !== 'ExternalName' && isEnabled('externalIpsAreDeprecated')) {
    warnings.push('spec.externalIPs is deprecated and may no longer be implemented in some clusters');
  }
  if (hasExternalIps && spec.type === 'ExternalName') {
    warnings.push('spec.externalIPs is ignored when spec.type is "ExternalName"');
  }
  if (spec.type !== 'ExternalName' && spec.externalName) {
    warnings.push('spec.externalName is ignored when spec.type is not "ExternalName"');
  }
  if (spec.trafficDistribution === 'PreferClose' && isEnabled('preferCloseIsDeprecated')) {
    warnings.push('spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"');
  }
  return [...warnings, ...addressWarnings(spec)];
}

function addressWarnings({
  clusterIPs = [],
  externalIPs = [],
  loadBalancerIP = '',
  loadBalancerSourceRanges = [],
}: ServiceSpec): string[] {
  return [
    ...clusterIPs.flatMap((ip, i) => ipWarnings(ip, `spec.clusterIPs[${i}]`)),
    ...externalIPs.flatMap((ip, i) => ipWarnings(ip, `spec.externalIPs[${i}]`)),
    ...ipWarnings(loadBalancerIP, 'spec.loadBalancerIP'),
    ...loadBalancerSourceRanges.flatMap((cidr, i) => cidrWarnings(cidr, `spec.loadBalancerSourceRanges[${i}]`)),
  ];
}
