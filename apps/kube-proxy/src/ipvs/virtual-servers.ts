import type { RoutedPort } from '@orrery/api/routing';
import { hostPort } from '@orrery/api/routing';
import { familyOf, type IpFamily } from '@orrery/packet-filter';
import type { Change } from '../data-plane/claims.ts';

/** An address and port at which IPVS takes connections, in the words of `ipvsadm`. */
export interface VirtualServer {
  /** `-t 10.96.0.1:443` */
  readonly id: string;
  /** `-s rr -p 10800` */
  readonly options: string;
  /** By `address:port` of each endpoint. With the weight 0 it keeps its connections and gets no new ones. */
  readonly weights: Map<string, number>;
}

const protocolFlags = { tcp: '-t', udp: '-u', sctp: '--sctp-service' };

export function virtualServers(port: RoutedPort, nodeIp: string | undefined): VirtualServer[] {
  const server = (ip: string, number: number, isLocal: boolean): VirtualServer => {
    const chosen = new Set(isLocal ? port.local : port.cluster);
    // A UDP flow never ends, so it has to be moved.
    const listed = port.protocol === 'udp' ? [...chosen] : port.all;
    return {
      id: `${protocolFlags[port.protocol]} ${hostPort({ ip, port: number })}`,
      options: optionsOf('rr', port.affinitySeconds),
      weights: new Map(listed.map((endpoint) => [hostPort(endpoint), Number(chosen.has(endpoint))])),
    };
  };
  return [
    server(port.clusterIp, port.port, port.internalLocal),
    ...port.externalIps.map((ip) => server(ip, port.port, port.externalLocal)),
    ...(nodeIp !== undefined && port.nodePort > 0 ? [server(nodeIp, port.nodePort, port.externalLocal)] : []),
  ];
}

/** Lines for `ipvsadm --restore`. New endpoints come before old ones go. */
export function ipvsCommands({ before, after }: Change<VirtualServer>): string[] {
  if (!after) return before ? [`-D ${before.id}`] : [];
  const { id, options, weights } = after;
  const old = before?.weights ?? new Map<string, number>();
  return [
    ...(options === before?.options ? [] : [`${before ? '-E' : '-A'} ${id} ${options}`]),
    ...[...weights]
      .filter(([real, weight]) => old.get(real) !== weight)
      .map(([real, weight]) => `${old.has(real) ? '-e' : '-a'} ${id} -r ${real} -m -w ${weight}`),
    ...[...old.keys()].filter((real) => !weights.has(real)).map((real) => `-d ${id} -r ${real}`),
  ];
}

/** The servers of one family in the output of `ipvsadm --save -n`. */
export function savedServers(listing: string, family: IpFamily): VirtualServer[] {
  const servers = new Map<string, VirtualServer>();
  for (const [, verb, id = '', ip = '', rest = ''] of listing.matchAll(/^-([Aa]) (\S+ (\S+):\d+)( .*)$/gm)) {
    if (familyOf(ip) !== family) continue;
    const value = (flag: string) => new RegExp(` ${flag} (\\S+)`).exec(rest)?.[1] ?? '';
    if (verb === 'A') servers.set(id, { id, options: optionsOf(value('-s'), Number(value('-p'))), weights: new Map() });
    else servers.get(id)?.weights.set(value('-r'), Number(value('-w')));
  }
  return [...servers.values()];
}

function optionsOf(scheduler: string, affinitySeconds: number): string {
  return `-s ${scheduler}${affinitySeconds > 0 ? ` -p ${affinitySeconds}` : ''}`;
}
