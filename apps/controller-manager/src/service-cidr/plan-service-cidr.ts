import {
  type Cidr,
  containsCidr,
  type IPAddress,
  offsetInCidr,
  parseCidr,
  type ServiceCIDR,
} from '@orrery/api/objects';

export const finalizer = 'networking.k8s.io/service-cidr-finalizer';

/** API servers may still give addresses of a range away that they have not heard the end of. */
export const graceMs = 10_000;

type Condition = NonNullable<ServiceCIDR['status']['conditions']>[number];
export type Finding = Omit<Condition, 'lastTransitionTime'>;

export const ready: Finding = {
  type: 'Ready',
  status: 'True',
  reason: '',
  message: 'Kubernetes Service CIDR is ready',
};
export const blocked: Finding = {
  type: 'Ready',
  status: 'False',
  reason: 'Terminating',
  message: 'There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR',
};

/** Would each address of the cluster's services still be in a range without this one? */
export function canGo(leaving: ServiceCIDR, all: readonly ServiceCIDR[], addresses: readonly IPAddress[]): boolean {
  const others = all.filter(({ metadata }) => metadata.name !== leaving.metadata.name).flatMap(cidrsOf);
  const exposed = cidrsOf(leaving).filter((cidr) => !others.some((other) => containsCidr(other, cidr)));
  return !addresses.some(
    ({ metadata: { name } }) => exposed.some((cidr) => holds(cidr, name)) && !others.some((cidr) => holds(cidr, name)),
  );
}

/** Do the two have addresses in common? Of two such ranges one holds the other. */
export function overlap(a: ServiceCIDR, b: ServiceCIDR): boolean {
  return cidrsOf(a).some((one) => cidrsOf(b).some((other) => containsCidr(one, other) || containsCidr(other, one)));
}

export function holdsAddress(range: ServiceCIDR, ip: string): boolean {
  return cidrsOf(range).some((cidr) => holds(cidr, ip));
}

/** The API server gives addresses of services to these. */
export function isOfService({ metadata }: IPAddress): boolean {
  return metadata.labels?.['ipaddress.kubernetes.io/managed-by'] === 'ipallocator.k8s.io';
}

function cidrsOf({ spec }: ServiceCIDR): Cidr[] {
  return (spec.cidrs ?? []).map(parseCidr);
}

function holds(cidr: Cidr, ip: string): boolean {
  return offsetInCidr(cidr, ip) !== undefined;
}
