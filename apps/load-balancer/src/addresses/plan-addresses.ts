import type { Service } from '@orrery/api/objects';

/** A service with its address, with the reason why it has none, or giving it back because its type has changed. */
export type Assignment = { readonly service: Service } & (
  | { readonly ip: string }
  | { readonly problem: string }
  | { readonly isReleased: true }
);

/** Addresses for the services that no other load balancer looks after. Their status is the only record of what is taken. */
export function planAddresses(services: readonly Service[], cidr: string): Assignment[] {
  const prefix = cidr.slice(0, cidr.lastIndexOf('.'));
  const pool = new Set(Array.from({ length: 254 }, (_, index) => `${prefix}.${index + 1}`));
  const taken = new Set(services.flatMap(addressesOf));
  const own = services.filter(
    (service) =>
      (service.spec.type === 'LoadBalancer' || addressesOf(service).length > 0) &&
      !service.spec.loadBalancerClass &&
      addressesOf(service).every((ip) => pool.has(ip)),
  );
  const wished = new Set(own.map(({ spec }) => spec.loadBalancerIP));
  return own.map((service) => {
    if (service.spec.type !== 'LoadBalancer') return { service, isReleased: true };
    const [held] = addressesOf(service);
    const ip = service.spec.loadBalancerIP || held || [...pool].find((one) => !taken.has(one) && !wished.has(one));
    if (ip === undefined) return { service, problem: `all addresses of ${cidr} are taken` };
    if (!pool.has(ip)) return { service, problem: `loadBalancerIP ${ip} is no address of ${cidr}` };
    if (ip !== held && taken.has(ip)) return { service, problem: `loadBalancerIP ${ip} is taken by another service` };
    taken.add(ip);
    return { service, ip };
  });
}

/** As the status has them; a host name counts as an empty address. */
export function addressesOf({ status }: Service): string[] {
  return (status.loadBalancer?.ingress ?? []).map(({ ip = '' }) => ip);
}
