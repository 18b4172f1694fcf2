import { familyOf, IptablesPacketFilter, type PacketFilter } from '@orrery/packet-filter';
import type { Logger } from '@orrery/runtime';
import type { ProxyMode } from '@orrery/service';
import type { DataPlane } from '../data-plane/data-plane.ts';
import { IptablesPlane } from '../iptables-rules/iptables-plane.ts';
import type { NodePrograms } from '../node-programs/node-programs.ts';
import { FlowCleaner } from '../udp-flows/flow-cleaner.ts';

export interface PlaneParts {
  /** The pods' range, which also tells the IP family. */
  readonly clusterCidr: string;
  readonly programs: NodePrograms;
  readonly packetFilter?: PacketFilter | undefined;
  readonly logger: Logger;
  /** Called when the plane needs a `commit` though no service has changed. */
  readonly onLoss: () => void;
}

/** Modes other than the default are loaded when they are chosen. */
export async function dataPlane(mode: ProxyMode, parts: PlaneParts): Promise<DataPlane> {
  const { clusterCidr, programs, packetFilter, logger, onLoss } = parts;
  const family = familyOf(clusterCidr);
  const cleaned = (rules: DataPlane) => (packetFilter ? rules : new FlowCleaner(rules, programs, family, logger));
  const filter = packetFilter ?? new IptablesPacketFilter(programs.processes, programs.prefix, family);
  switch (mode) {
    case 'iptables':
      return cleaned(new IptablesPlane(filter, clusterCidr));
    case 'nftables': {
      const { NftablesPlane } = await import('../nftables/nftables-plane.ts');
      return cleaned(new NftablesPlane(programs, { clusterCidr, picker: 'nftables' }));
    }
    case 'ipvs': {
      const { IpvsPlane } = await import('../ipvs/ipvs-plane.ts');
      return cleaned(new IpvsPlane(programs, clusterCidr));
    }
    case 'userspace': {
      const { UserspacePlane } = await import('../userspace/userspace-plane.ts');
      return new UserspacePlane(programs, await dataPlane('iptables', parts), onLoss);
    }
  }
}
