import {
  type AllocationResult,
  type DeviceClass,
  keyOf,
  keyText,
  type Node,
  Quantity,
  type ResourceClaim,
} from '@orrery/api/objects';
import { errorMessage } from '@orrery/runtime';
import { allocationResult, type GivenDevice } from './allocation-result.ts';
import { consumedCapacity } from './consumed-capacity.ts';
import { isAllowed, toleratesDeviceTaint } from './device-constraints.ts';
import type { NodePool, PooledDevice } from './device-pools.ts';
import { type RequestOption, requestOptions } from './device-requests.ts';
import type { DeviceSelectors } from './device-selectors.ts';
import type { Amounts, DeviceUsage } from './device-usage.ts';

/** Devices of one claim. */
const devicesMax = 32;
/** Devices that are tried for a node before it counts as too hard a puzzle. */
const stepsMax = 100_000;

/** What there is to choose from. */
export interface DeviceMarket {
  readonly usage: DeviceUsage;
  readonly selectors: DeviceSelectors;
  readonly classOf: (name: string) => DeviceClass | undefined;
  /** Names the part of a device that several claims may have. */
  readonly newShareId: () => string;
  /** A request for all devices finds none on a node with an incomplete pool. Default: the whole attempt fails. */
  readonly skipsIncompletePools?: boolean;
}

/**
 * Devices for all claims of a pod on one node, in the order of the claims; `undefined` where they cannot all be had. Tries the devices of each request in order and
 * goes back where a later one finds none. Throws an error where a claim cannot be judged.
 */
export function allocateDevices(
  claims: readonly ResourceClaim[],
  node: Node,
  pools: readonly NodePool[],
  market: DeviceMarket,
): AllocationResult[] | undefined {
  const search = new DeviceSearch(claims, node, pools, market);
  if (!search.solve()) return undefined;
  return claims.map((claim, index) => allocationResult(claim, search.given[index] ?? [], node, market.classOf));
}

class DeviceSearch {
  /** By claim. */
  readonly given: GivenDevice[][];
  private readonly options: readonly RequestOption[][][];
  private readonly candidates = new Map<RequestOption, readonly PooledDevice[]>();
  private steps = 0;

  constructor(
    private readonly claims: readonly ResourceClaim[],
    private readonly node: Node,
    private readonly pools: readonly NodePool[],
    private readonly market: DeviceMarket,
  ) {
    this.given = claims.map(() => []);
    this.options = claims.map(requestOptions);
  }

  solve(claim = 0, request = 0): boolean {
    const requests = this.options[claim];
    if (requests === undefined) return true;
    const options = requests[request];
    if (options === undefined) return this.solve(claim + 1);
    return options.some((option) => {
      const candidates = this.candidatesOf(claim, option);
      const count = option.count ?? candidates.length;
      if (count === 0 || count > candidates.length) return false;
      if ((this.given[claim]?.length ?? 0) + count > devicesMax) return false;
      return this.take(claim, request, option, candidates, 0, count);
    });
  }

  /** Gives the request `left` more devices, none before `from`: their order does not matter. */
  private take(
    claim: number,
    request: number,
    option: RequestOption,
    candidates: readonly PooledDevice[],
    from: number,
    left: number,
  ): boolean {
    if (left === 0) return this.solve(claim, request + 1);
    const given = this.given[claim] ?? [];
    for (let index = from; index <= candidates.length - left; index += 1) {
      this.steps += 1;
      const { name } = this.node.metadata;
      if (this.steps > stepsMax) throw new Error(`node ${name}: timed out trying to allocate devices`);
      const next = this.offer(claim, option, candidates[index] as PooledDevice);
      if (next === undefined) continue;
      given.push(next);
      if (this.take(claim, request, option, candidates, index + 1, left - 1)) return true;
      given.pop();
    }
    return false;
  }

  /** Devices that the request and its class choose, whoever has them. */
  private candidatesOf(claim: number, option: RequestOption): readonly PooledDevice[] {
    const known = this.candidates.get(option);
    if (known !== undefined) return known;
    const found: PooledDevice[] = [];
    for (const { id, problem, devices } of this.pools) {
      if (problem !== undefined && option.count !== undefined) continue;
      if (problem !== undefined) {
        if (this.market.skipsIncompletePools) return [];
        const head = `claim ${this.nameOf(claim)}, request ${option.path}: asks for all devices`;
        throw new Error(`${head}, but resource pool ${id} is currently ${problem}`);
      }
      found.push(...devices.filter((one) => this.isChosen(claim, option, one)));
    }
    this.candidates.set(option, found);
    return found;
  }

  private isChosen(claim: number, { className, selectors, capacity }: RequestOption, one: PooledDevice): boolean {
    const ofClass = this.market.classOf(className)?.spec.selectors ?? [];
    const matches = (list: typeof selectors, owner: string) =>
      list.every(({ cel }, index) => {
        try {
          return this.market.selectors.matches(cel?.expression ?? '', one.slice.spec.driver, one.device);
        } catch (error) {
          const cause = errorMessage(error);
          throw new Error(`${owner}: selector #${index}: ${cause}`, { cause: error });
        }
      });
    return (
      matches(ofClass, `class ${className}`) &&
      matches(selectors, `claim ${this.nameOf(claim)}`) &&
      consumedCapacity(one.device, capacity) !== undefined
    );
  }

  /** The device as the request would have it; `undefined` where it cannot. */
  private offer(claim: number, option: RequestOption, chosen: PooledDevice): GivenDevice | undefined {
    const { device, id } = chosen;
    const given = this.given[claim] ?? [];
    const isShared = device.allowMultipleAllocations === true;
    const next: GivenDevice = { request: option.path, option, chosen };
    if (option.adminAccess) {
      if (given.some((other) => other.chosen.id === id)) return undefined;
    } else if (!isShared && (this.market.usage.isTaken(id) || this.isGiven(id))) {
      return undefined;
    }
    const isTainted = (device.taints ?? []).some(
      (taint) => taint.effect !== 'None' && !option.tolerations.some((one) => toleratesDeviceTaint(one, taint)),
    );
    if (isTainted || !this.hasCounters(chosen)) return undefined;
    const constraints = this.claims[claim]?.spec.devices?.constraints ?? [];
    if (!constraints.every((constraint) => isAllowed(constraint, given, next))) return undefined;
    if (!isShared) return next;
    const consumed = consumedCapacity(device, option.capacity);
    if (consumed === undefined || !this.hasCapacity(chosen, consumed)) return undefined;
    return { ...next, share: { id: this.market.newShareId(), consumed } };
  }

  private isGiven(id: string): boolean {
    return this.given.some((ofClaim) => ofClaim.some(({ chosen, option }) => chosen.id === id && !option.adminAccess));
  }

  private hasCapacity({ id, device }: PooledDevice, wanted: Amounts): boolean {
    const shares = this.given
      .flat()
      .flatMap(({ chosen, share }) => (chosen.id === id && share ? [share.consumed] : []));
    const taken = [this.market.usage.shareOf(id), ...shares];
    return [...wanted].every(([name, amount]) => {
      const sum = taken.reduce((total, one) => total.add(one?.get(name) ?? Quantity.zero), amount);
      return sum.compare(Quantity.parse(device.capacity?.[name]?.value ?? '0')) <= 0;
    });
  }

  /** Partitions of one device share its counters. A device that is shared already has its own. */
  private hasCounters(wanted: PooledDevice): boolean {
    const consumptions = wanted.device.consumesCounters ?? [];
    if (consumptions.length === 0 || this.isInUse(wanted)) return true;
    const users = [wanted, ...wanted.pool.devices.filter((one) => one !== wanted && this.isInUse(one))];
    return consumptions.every(({ counterSet, counters }) =>
      Object.keys(counters).every((name) => {
        const amounts = users
          .flatMap(({ device }) => device.consumesCounters ?? [])
          .filter((one) => one.counterSet === counterSet)
          .map((one) => Quantity.parse(one.counters[name]?.value ?? '0'));
        const available = Quantity.parse(wanted.pool.counterSets.get(counterSet)?.[name]?.value ?? '0');
        return amounts.reduce((sum, amount) => sum.add(amount)).compare(available) <= 0;
      }),
    );
  }

  private isInUse({ id }: PooledDevice): boolean {
    const { usage } = this.market;
    return usage.isTaken(id) || usage.shareOf(id) !== undefined || this.isGiven(id);
  }

  private nameOf(claim: number): string {
    const found = this.claims[claim];
    return found === undefined ? '' : keyText(keyOf(found));
  }
}
