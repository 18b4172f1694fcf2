import { type Container, isSidecar, type Pod, parseAmounts } from '@orrery/api/objects';
import type { HardwarePolicy } from '../configuration/hardware-policy.ts';
import { initContainersOf, plannedContainersOf } from '../pod-lifecycle/pod-shape.ts';
import { qosClass } from '../pod-lifecycle/qos-class.ts';
import { alignedNodes, type Demand, isOn } from './numa-alignment.ts';
import { idsOf, type Lot, lotKey, type Share, type Stock, totalOf, without } from './stock.ts';

/** A pod's resources cannot be as near to each other as the node's policy wants them. */
export class TopologyAffinityError extends Error {
  override readonly name = 'TopologyAffinityError';

  constructor() {
    super('Resources cannot be allocated with Topology locality');
  }
}

export interface Offer {
  readonly whole: Stock;
  readonly free: Stock;
  readonly policy: HardwarePolicy;
  /** The ids that a device plugin would choose; empty where it has no opinion. */
  preferred(resource: string, available: string[], required: string[], count: number): Promise<readonly string[]>;
}

export interface PodShares {
  readonly byContainer: ReadonlyMap<string, readonly Share[]>;
  /** What no other pod may have. */
  readonly held: readonly Share[];
}

/** What a container is to have for itself: devices, and in a Guaranteed pod memory and whole CPUs. */
export function demandOf(pod: Pod, container: Container, stock: Stock): Demand {
  const isPinned = qosClass(pod) === 'Guaranteed' && !pod.spec.resources;
  const claimed = pod.status.extendedResourceClaimStatus?.requestMappings.map(({ resourceName }) => resourceName) ?? [];
  const own = [...parseAmounts(container.resources?.limits)].filter(
    ([resource, amount]) =>
      stock.has(resource) &&
      amount.isWhole &&
      !amount.isZero &&
      (resource === 'cpu' || resource === 'memory' ? isPinned : !claimed.includes(resource)),
  );
  return new Map(own.map(([resource, amount]) => [resource, amount.toNumber()]));
}

/** Chooses for each container. What an init container has had goes to the containers after it. Throws where there is too little. */
export async function planShares(pod: Pod, offer: Offer): Promise<PodShares> {
  const byContainer = new Map<string, Share[]>();
  const lasting: Share[] = [];
  const held = new Map<string, Share>();
  const ofPod = offer.policy.scope === 'pod' ? align(peakDemand(pod, offer.whole), offer.free, offer) : undefined;
  for (const container of plannedContainersOf(pod)) {
    const [demand, free] = [demandOf(pod, container, offer.whole), without(offer.free, lasting)];
    const nodes = ofPod ?? align(demand, free, offer);
    const shares: Share[] = [];
    for (const [resource, amount] of demand) {
      const near = resource !== 'cpu' && resource !== 'memory' && offer.policy.alignment === 'none' ? [] : nodes;
      const lots = (free.get(resource) ?? []).filter((lot) => isOn(lot, near));
      shares.push(...(await choose({ resource, amount }, lots, idsOf([...held.values()], resource), offer)));
    }
    for (const share of shares) {
      const key = lotKey(share);
      const atOnce = share.amount + totalOf(lasting.filter((other) => lotKey(other) === key));
      held.set(key, { ...share, amount: Math.max(atOnce, held.get(key)?.amount ?? 0) });
    }
    byContainer.set(container.name, shares);
    if (lasts(pod, container)) lasting.push(...shares);
  }
  return { byContainer, held: [...held.values()] };
}

function lasts(pod: Pod, container: Container): boolean {
  return isSidecar(container) || !initContainersOf(pod).includes(container);
}

function peakDemand(pod: Pod, stock: Stock): Demand {
  const [lasting, peak] = [new Map<string, number>(), new Map<string, number>()];
  for (const container of plannedContainersOf(pod)) {
    for (const [resource, amount] of demandOf(pod, container, stock)) {
      const atOnce = amount + (lasting.get(resource) ?? 0);
      peak.set(resource, Math.max(atOnce, peak.get(resource) ?? 0));
      if (lasts(pod, container)) lasting.set(resource, atOnce);
    }
  }
  return peak;
}

function align(demand: Demand, free: Stock, { whole, policy }: Offer): number[] {
  const nodes = alignedNodes(demand, free, whole, policy.alignment);
  if (!nodes) throw new TopologyAffinityError();
  return nodes;
}

async function choose(
  { resource, amount }: Omit<Share, 'id'>,
  lots: readonly Lot[],
  ofPod: readonly string[],
  offer: Offer,
): Promise<Share[]> {
  if (totalOf(lots) < amount) throw new Error(shortageText(resource, amount, totalOf(lots)));
  const amounts = new Map(lots.map((lot) => [lot.id, lot.amount]));
  const reused = ofPod.filter((id) => amounts.has(id)).slice(0, amount);
  const preferred =
    resource === 'cpu'
      ? packedCpus(lots, amount)
      : await offer.preferred(resource, [...amounts.keys()], reused, amount);
  let missing = amount;
  return [...new Set([...reused, ...preferred, ...amounts.keys()])].flatMap((id) => {
    const taken = Math.min(missing, amounts.get(id) ?? 0);
    missing -= taken;
    return taken > 0 ? { resource, id, amount: taken } : [];
  });
}

/** Whole cores as far as they go; the rest from cores that are shared already. */
function packedCpus(lots: readonly Lot[], count: number): string[] {
  const free = new Set(lots.map(({ id }) => id));
  const { whole = [], broken = [] } = Object.groupBy(lots, ({ siblings = [] }) =>
    siblings.every((id) => free.has(id)) ? 'whole' : 'broken',
  );
  const threads = whole[0]?.siblings?.length ?? 1;
  return [...whole.slice(0, count - (count % threads)), ...broken].map(({ id }) => id);
}

function shortageText(resource: string, requested: number, available: number): string {
  if (resource === 'cpu' || resource === 'memory') {
    return `not enough ${resource === 'cpu' ? 'cpus' : resource} available to satisfy request: requested=${requested}, available=${available}`;
  }
  return `requested number of devices unavailable for ${resource}. Requested: ${requested}, Available: ${available}`;
}
