import type { NodePolicy } from '../configuration/node-policy.ts';

export interface NumaNode {
  readonly id: number;
  readonly memoryBytes: number;
  /** The CPUs of each core: more than one with hyper-threading. */
  readonly cores: readonly (readonly number[])[];
}

/** One CPU, one device, or the memory of one NUMA node. */
export interface Lot {
  readonly id: string;
  readonly amount: number;
  /** Empty: equally near to all. */
  readonly numaNodes: readonly number[];
  /** Of a CPU: all CPUs of its core. */
  readonly siblings?: readonly string[];
}

/** By resource. */
export type Stock = ReadonlyMap<string, readonly Lot[]>;

/** The part of a lot that a container has for itself. */
export interface Share {
  readonly resource: string;
  readonly id: string;
  readonly amount: number;
}

/** The CPUs and memory that containers can get for themselves. */
export function machineStock(topology: readonly NumaNode[], { hardware, reserved }: NodePolicy): Stock {
  const cpus = topology.flatMap(({ id, cores }) =>
    cores.flatMap((core) =>
      core.map((cpu) => ({ id: `${cpu}`, amount: 1, numaNodes: [id], siblings: core.map(String) })),
    ),
  );
  const lots: Record<string, Lot[]> = {
    cpu:
      hardware.reservedCpus.length > 0
        ? cpus.filter(({ id }) => !hardware.reservedCpus.includes(Number(id)))
        : cpus.slice(reserved.get('cpu')?.toNumber()),
    memory: topology.map(({ id, memoryBytes }) => ({
      id: `${id}`,
      amount: memoryBytes - (hardware.reservedMemory.get(id) ?? 0),
      numaNodes: [id],
    })),
  };
  return new Map(hardware.pinned.map((resource) => [resource, lots[resource] ?? []]));
}

/** What is left when the shares are taken. */
export function without(stock: Stock, shares: readonly Share[]): Stock {
  const taken = Map.groupBy(shares, lotKey);
  const left = (resource: string, lot: Lot) => ({
    ...lot,
    amount: lot.amount - totalOf(taken.get(lotKey({ resource, id: lot.id })) ?? []),
  });
  return new Map(
    [...stock].map(([resource, lots]) => [
      resource,
      lots.map((lot) => left(resource, lot)).filter(({ amount }) => amount > 0),
    ]),
  );
}

export function lotKey({ resource, id }: Omit<Share, 'amount'>): string {
  return `${resource} ${id}`;
}

export function totalOf(parts: readonly { readonly amount: number }[]): number {
  return parts.reduce((sum, { amount }) => sum + amount, 0);
}

export function idsOf(shares: readonly Share[], resource: string): string[] {
  return shares.filter((share) => share.resource === resource).map(({ id }) => id);
}
