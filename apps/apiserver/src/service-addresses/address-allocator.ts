import { addressInCidr, type Cidr, type IpFamily, lastOffset, offsetInCidr } from '@orrery/api';
import type { Random } from '@orrery/runtime';
import type { AddressClaims, ClaimOwner } from './address-claims.ts';
import { claimedIp } from './service-plan.ts';

/** Addresses at the start of the range are left to those who ask for a certain one, as upstream does: a 16th, within these bounds. */
const staticBandMin = 16;
const staticBandMax = 256;
/** Of node ports it is a 32nd. */
const staticPortsMax = 128;
/** Of a larger range only so many addresses are given to those who ask for any. */
const offsetMax = 2 ** 32;
/** Random picks before the range is searched from end to end. */
const randomPicksMax = 32;

/** Why an address or port cannot be had; the text is upstream's. */
export class AllocationError extends Error {
  override readonly name = 'AllocationError';
}

/** Where a write of a Service gets its addresses. Each method throws `AllocationError`. */
export interface AddressSource {
  takeIp(ip: string, owner: ClaimOwner): Promise<void>;
  anyIp(family: IpFamily, owner: ClaimOwner): Promise<string>;
  takePort(port: number, owner: ClaimOwner): Promise<void>;
  anyPort(owner: ClaimOwner): Promise<number>;
}

/** Gives cluster IPs and node ports away. */
export class AddressAllocator implements AddressSource {
  constructor(
    private readonly claims: AddressClaims,
    /** One, or one of each family. */
    private readonly ranges: readonly Cidr[],
    private readonly ports: { readonly from: number; readonly to: number },
    private readonly random: Random,
    /** Ranges that come and go while the server runs. */
    private readonly usableCidrs: () => readonly Cidr[],
  ) {}

  /** The families that the cluster has; the first one is the default. */
  get families(): readonly IpFamily[] {
    return this.ranges.map(({ family }) => family);
  }

  isInRange(ip: string): boolean {
    return this.usableCidrs().some((cidr) => {
      const offset = offsetInCidr(cidr, claimedIp(ip));
      return offset !== undefined && offset >= 1n && offset <= lastOffset(cidr);
    });
  }

  async takeIp(ip: string, owner: ClaimOwner): Promise<void> {
    if (!this.isInRange(ip))
      throw new AllocationError(`failed to allocate IP ${ip}: the provided network does not match the current range`);
    if (await this.claims.claimIp(claimedIp(ip), owner)) return;
    throw new AllocationError(`failed to allocate IP ${ip}: provided IP is already allocated`);
  }

  async anyIp(family: IpFamily, owner: ClaimOwner): Promise<string> {
    for (const cidr of this.usableCidrs()) {
      const ip = cidr.family === family ? await this.anyIpOf(cidr, owner) : undefined;
      if (ip !== undefined) return ip;
    }
    throw new AllocationError('failed to allocate a serviceIP: range is full');
  }

  private async anyIpOf(range: Cidr, owner: ClaimOwner): Promise<string | undefined> {
    const size = Math.min(Number(range.size), offsetMax);
    const band = Math.min(Math.max(staticBandMin, Math.floor(size / 16)), staticBandMax);
    const from = size > band * 2 ? 1 + band : 1;
    const to = Math.min(Number(lastOffset(range)), offsetMax);
    const claim = (candidate: number) => this.claims.claimIp(addressInCidr(range, candidate), owner);
    const offset = await this.searchAboveFirst(1, from, to, claim);
    return offset === undefined ? undefined : addressInCidr(range, offset);
  }

  rangeOf(family: IpFamily): Cidr {
    const range = this.ranges.find((one) => one.family === family);
    if (range !== undefined) return range;
    throw new AllocationError(`failed to allocate a serviceIP: ${family} is not configured on this cluster`);
  }

  async takePort(port: number, owner: ClaimOwner): Promise<void> {
    const { from, to } = this.ports;
    if (port < from || port > to) {
      throw new AllocationError(`provided port is not in the valid range. The range of valid ports is ${from}-${to}`);
    }
    if (!(await this.claims.claimPort(port, owner))) throw new AllocationError('provided port is already allocated');
  }

  async anyPort(owner: ClaimOwner): Promise<number> {
    const { from, to } = this.ports;
    const size = to - from + 1;
    const band = size > staticBandMin ? Math.min(Math.max(staticBandMin, Math.floor(size / 32)), staticPortsMax) : 0;
    const port = await this.searchAboveFirst(from, from + band, to, (candidate) =>
      this.claims.claimPort(candidate, owner),
    );
    if (port !== undefined) return port;
    throw new AllocationError('failed to allocate a nodePort: range is full');
  }

  /** The static band, below `dynamicFrom`, is used only when the rest is full. */
  private async searchAboveFirst(
    from: number,
    dynamicFrom: number,
    to: number,
    claim: (candidate: number) => Promise<boolean>,
  ): Promise<number | undefined> {
    return (await this.search(dynamicFrom, to, claim)) ?? this.search(from, dynamicFrom - 1, claim);
  }

  /** A free number in `from`..`to`: some at random first, then all in order. */
  private async search(
    from: number,
    to: number,
    claim: (candidate: number) => Promise<boolean>,
  ): Promise<number | undefined> {
    if (from > to) return undefined;
    for (let pick = 0; pick < randomPicksMax; pick += 1) {
      const candidate = from + this.random.integer(to - from + 1);
      if (await claim(candidate)) return candidate;
    }
    for (let candidate = from; candidate <= to; candidate += 1) {
      if (await claim(candidate)) return candidate;
    }
    return undefined;
  }
}
