import { addressInCidr, type IpFamily, ipFamilyOf } from '@orrery/api';
import { type AddressAllocator, type AddressSource, AllocationError } from './address-allocator.ts';
import type { AddressClaims } from './address-claims.ts';
import { claimedIp } from './service-plan.ts';

const firstPlaceholderPort = 32_769;

/** Placeholders for one dry run. As upstream, it checks neither whether an IP is free nor whether a port is in range. */
export class DryRunAddresses implements AddressSource {
  private readonly ports = new Set<number>();
  private highestPort = 0;

  constructor(
    private readonly allocator: AddressAllocator,
    private readonly claims: AddressClaims,
  ) {}

  async takeIp(ip: string): Promise<void> {
    if (this.allocator.isInRange(ip)) return;
    const { text } = this.allocator.rangeOf(ipFamilyOf(ip));
    throw new AllocationError(
      `failed to allocate IP ${ip}: the provided IP (${claimedIp(ip)}) is not in the valid range. The range of valid IPs is ${text}`,
    );
  }

  async anyIp(family: IpFamily): Promise<string> {
    return addressInCidr(this.allocator.rangeOf(family), 0);
  }

  async takePort(port: number): Promise<void> {
    if (this.ports.has(port) || (await this.claims.isPortClaimed(port)))
      throw new AllocationError('provided port is already allocated');
    this.add(port);
  }

  async anyPort(): Promise<number> {
    this.add(this.ports.size === 0 ? firstPlaceholderPort : this.highestPort + 1);
    return this.highestPort;
  }

  private add(port: number): void {
    this.ports.add(port);
    this.highestPort = Math.max(this.highestPort, port);
  }
}
