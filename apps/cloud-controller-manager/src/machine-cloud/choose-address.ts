/** What a Service has and wants of the addresses. */
export interface Claim {
  /** A host name counts as an empty address. */
  readonly held: readonly string[];
  /** Its `loadBalancerIP`. */
  readonly wished?: string;
}

/** An address of the `/24`; `undefined` for a Service that has one from another load balancer. Throws where it can have none. */
export function chooseAddress({ held, wished }: Claim, others: readonly Claim[], cidr: string): string | undefined {
  const pool = poolOf(cidr);
  if (!held.every((ip) => pool.includes(ip))) return undefined;
  const taken = new Set(others.flatMap((other) => other.held));
  const reserved = new Set(others.map((other) => other.wished));
  const ip = wished || held[0] || pool.find((one) => !taken.has(one) && !reserved.has(one));
  if (ip === undefined) throw new Error(`all addresses of ${cidr} are taken`);
  if (!pool.includes(ip)) throw new Error(`loadBalancerIP ${ip} is no address of ${cidr}`);
  if (ip !== held[0] && taken.has(ip)) throw new Error(`loadBalancerIP ${ip} is taken by another service`);
  return ip;
}

export function poolOf(cidr: string): string[] {
  const prefix = cidr.slice(0, cidr.lastIndexOf('.'));
  return Array.from({ length: 254 }, (_, index) => `${prefix}.${index + 1}`);
}
