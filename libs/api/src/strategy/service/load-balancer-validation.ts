import { isIp } from '../../addresses/ip-address.ts';
import {
  type FieldError,
  forbiddenField,
  invalidTexts,
  invalidValue,
  notSupported,
  required,
} from '../../errors/field-error.ts';
import type { Ingress, Service, ServiceSpec } from '../../generated/kinds.ts';
import { dnsSubdomainErrors, qualifiedNameErrors } from '../../selectors/label-format.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateNetwork } from './ip-validation.ts';
import { ipWarnings, standardIp, validateLegacyCidr, validateLegacyIp } from './legacy-ip-fields.ts';

const sourceRangesAnnotation = 'service.beta.kubernetes.io/load-balancer-source-ranges';
const onlyLoadBalancerText = "may only be used when `type` is 'LoadBalancer'";
const ipModes = ['Proxy', 'VIP'];

/** The fields that only a load balancer has. */
export function validateLoadBalancer(service: Service): FieldError[] {
  const { spec } = service;
  const isLoadBalancer = spec.type === 'LoadBalancer';
  const { allocateLoadBalancerNodePorts: allocates } = spec;
  const findings = validateSourceRanges(service);
  if (allocates !== undefined && !isLoadBalancer) {
    findings.push(forbiddenField('spec.allocateLoadBalancerNodePorts', onlyLoadBalancerText));
  }
  if (allocates === undefined && isLoadBalancer) findings.push(required('allocateLoadBalancerNodePorts'));
  return [...findings, ...validateLoadBalancerClass(spec)];
}

export function validateLoadBalancerClass({ type, loadBalancerClass }: ServiceSpec): FieldError[] {
  if (loadBalancerClass === undefined) return [];
  const field = 'spec.loadBalancerClass';
  if (type !== 'LoadBalancer') return [forbiddenField(field, onlyLoadBalancerText)];
  return invalidTexts(field, loadBalancerClass, qualifiedNameErrors(loadBalancerClass));
}

/** Where clients may come from; upstream's older way to say it is an annotation. */
function validateSourceRanges({ metadata, spec }: Service): FieldError[] {
  const { loadBalancerSourceRanges: ranges = [] } = spec;
  const annotation = metadata.annotations?.[sourceRangesAnnotation];
  const isField = ranges.length > 0;
  if (!isField && annotation === undefined) return [];
  const field = isField ? 'spec.LoadBalancerSourceRanges' : `metadata.annotations[${sourceRangesAnnotation}]`;
  const findings = spec.type === 'LoadBalancer' ? [] : [forbiddenField(field, onlyLoadBalancerText)];
  const texts = isField || !annotation?.trim() ? ranges : annotation.split(',');
  // For the annotation's sake, blanks around a range are put up with.
  return [
    ...findings,
    ...ratcheting(
      texts.flatMap((text, i) => validateLegacyCidr(text.trim(), isField ? `${field}[${i}]` : field, validateNetwork)),
    ),
  ];
}

/** What a load balancer reports of itself. */
export function validateServiceStatus({ spec, status }: Service, old: Service): FieldError[] {
  const { ingress = [] } = status?.loadBalancer ?? {};
  const path = 'status.loadBalancer.ingress';
  if (spec.type !== 'LoadBalancer') {
    return ingress.length > 0 ? [forbiddenField(path, "may only be used when `spec.type` is 'LoadBalancer'")] : [];
  }
  const kept = loadBalancerIps(old);
  return ingress.flatMap(({ ip, ipMode, hostname }, i) => [
    ...(ip && !kept.has(ip) ? validateLegacyIp(ip, `${path}[${i}].ip`) : []),
    ...validateIpMode(ip, ipMode, `${path}[${i}].ipMode`),
    ...(hostname ? validateLoadBalancerHostname(hostname, `${path}[${i}].hostname`) : []),
  ]);
}

function validateIpMode(ip: string | undefined, mode: string | undefined, field: string): FieldError[] {
  if (mode === undefined) return ip ? [required(field, 'must be specified when `ip` is set')] : [];
  if (!ip) return [forbiddenField(field, 'may not be specified when `ip` is not set')];
  return ipModes.includes(mode) ? [] : [notSupported(field, mode, ipModes)];
}

export function validateLoadBalancerHostname(hostname: string, field: string): FieldError[] {
  const findings = invalidTexts(field, hostname, dnsSubdomainErrors(hostname));
  if (isIp(standardIp(hostname))) findings.push(invalidValue(field, hostname, 'must be a DNS name, not an IP address'));
  return findings;
}

export function loadBalancerIps({ status }: Service | Ingress): ReadonlySet<string | undefined> {
  return new Set(status?.loadBalancer?.ingress?.map(({ ip }) => ip));
}

export function loadBalancerWarnings({ status }: Service | Ingress): string[] {
  return (status.loadBalancer?.ingress ?? []).flatMap(({ ip = '' }, i) =>
    ipWarnings(ip, `status.loadBalancer.ingress[${i}]`),
  );
}
