import { familyOf } from '@orrery/packet-filter';

/** What a node's network configuration depends on. */
export interface CniFacts {
  readonly bridge: string;
  readonly podCidrs: readonly string[];
  readonly mtu: number;
  readonly addressesFolder: string;
}

/** Name of the configuration file; container runtimes take the first in the order of names. */
export const cniFile = '10-orrery.conflist';

/** A CNI network configuration list: a bridge with addresses from the node's ranges, host ports, and limits of bandwidth. */
export function cniConfiguration({ bridge, podCidrs, mtu, addressesFolder }: CniFacts): string {
  const configuration = {
    cniVersion: '1.0.0',
    // The runtime may choose an older one for older plugins, such as those of Ubuntu 22.04.
    cniVersions: ['0.3.1', '0.4.0', '1.0.0'],
    name: 'orrery',
    // CRI-O calls CHECK, in which the bandwidth plugin 1.1 panics for a pod without limits.
    disableCheck: true,
    plugins: [
      {
        type: 'bridge',
        bridge,
        mtu,
        isGateway: true,
        // A pod may reach itself through its own service.
        hairpinMode: true,
        ipam: {
          type: 'host-local',
          dataDir: addressesFolder,
          ranges: podCidrs.map((subnet) => [{ subnet }]),
          routes: podCidrs.map((cidr) => ({ dst: familyOf(cidr) === 'IPv4' ? '0.0.0.0/0' : '::/0' })),
        },
      },
      { type: 'portmap', capabilities: { portMappings: true } },
      { type: 'bandwidth', capabilities: { bandwidth: true } },
    ],
  };
  return `${JSON.stringify(configuration, undefined, 2)}\n`;
}
