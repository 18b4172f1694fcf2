import type { RoutedPort } from '@orrery/api/routing';
import { type PacketFilter, RuleKeeper, removeChains } from '@orrery/packet-filter';
import type { DataPlane } from '../data-plane/data-plane.ts';
import { isDynamicChain } from './chain-names.ts';
import { fixedChains, jumps } from './fixed-chains.ts';
import { commonRules, serviceRules } from './iptables-rules.ts';

/** The mode `iptables`. */
export class IptablesPlane implements DataPlane {
  private readonly rules: RuleKeeper;

  constructor(
    filter: PacketFilter,
    private readonly clusterCidr: string,
  ) {
    this.rules = new RuleKeeper(filter, isOwnChain, jumps);
    // Sorts after every service's name, so that node ports are tried last.
    this.rules.set('~', commonRules(clusterCidr));
  }

  set(service: string, ports: readonly RoutedPort[]): void {
    this.rules.set(service, serviceRules(ports, this.clusterCidr));
  }

  commit(): Promise<void> {
    return this.rules.commit();
  }

  doubt(): void {
    this.rules.doubt();
  }

  suspect(): void {
    this.rules.suspect();
  }
}

function isOwnChain(chain: string): boolean {
  return fixedChains.includes(chain) || isDynamicChain(chain);
}

/** Takes every rule and chain of kube-proxy away from a packet filter. */
export async function cleanupKubeProxy(packetFilter: PacketFilter): Promise<void> {
  for (const jump of jumps) await packetFilter.removeJump(jump);
  await removeChains(packetFilter, ['filter', 'nat'], isOwnChain);
}
