/** What a Service has and wants of the addresses. */
export interface Claim {
  /** A host name counts as an empty address. */
  readonly held: readonly string[];
  /** Its `loadBalancerIP`. */
  readonly wished?: string;
}

/** An address of the pool; `undefined` for a Service that has one from another load balancer. Throws where it can have none. */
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

/** Without the first and the last address. Of a CIDR wider than `/24`, only the first `/24` is used. */
export function poolOf(cidr: string): string[] {
  const prefix = cidr.slice(0, cidr.lastIndexOf('.'));
  const [lastByte = 0, length = 24] = cidr
    .slice(prefix.length + 1)
    .split('/')
    .map(Number);
  const size = 2 ** (32 - Math.max(length, 24));
  const first = lastByte - (lastByte % size) + 1;
  return Array.from({ length: size - 2 }, (_, index) => `${prefix}.${first + index}`);
}
