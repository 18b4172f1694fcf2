import type { PacketFilter, RuleKeeper } from '@orrery/packet-filter';
import { linkLocalKeeper, linkLocalRules } from './link-local-rules.ts';

/** Drops the link-local IPv6 traffic of a node's pods. One `write` at a time. */
export class LinkLocalGuard {
  private readonly keeper: RuleKeeper;

  /** `hasIpv6`: whether the node's kernel has it. */
  constructor(
    ipv6Filter: PacketFilter,
    private readonly bridge: string,
    private readonly hasIpv6: () => Promise<boolean>,
  ) {
    this.keeper = linkLocalKeeper(ipv6Filter);
  }

  doubt(): void {
    this.keeper.doubt();
  }

  suspect(): void {
    this.keeper.suspect();
  }

  /** A host whose ip6tables does not work can run pods, but cannot enforce policies. Throws only if it has to. */
  async write(hasPolicies: boolean): Promise<void> {
    try {
      await this.keeper.write(linkLocalRules(this.bridge));
    } catch (error) {
      if (hasPolicies && (await this.hasIpv6())) throw error;
    }
  }
}
