import { isWithinSkew, PROTOCOL_VERSION } from '@orrery/bus';
import type { Milliseconds } from '@orrery/runtime';
import { clusterIdOf, type Server, type ServerList } from '../../data-directory/server-list.ts';

/** The most replicas that a JetStream stream can have. */
const serversMax = 5;
/** Well below the duration of the API servers' Leases, whose times each compares with its own clock. */
const clockSkewMax: Milliseconds = 10_000;
/** Earlier ones keep routing to a host without power, do not sync their writes, or lose replicas when servers change. */
const natsVersionMin = '2.10.27';

/** A host that asks to become a server. */
export interface Applicant extends Required<Pick<Server, 'node' | 'address' | 'joinId'>> {
  readonly protocolVersion: number;
  readonly nowMs: Milliseconds;
}

/** `output` is that of `nats-server --version` on `where`. */
export function natsProblem(output: string, where: string): string | undefined {
  const [version = 'unknown'] = /\d+\.\d+\.\d+/.exec(output) ?? [];
  if (version !== 'unknown' && version.localeCompare(natsVersionMin, 'en', { numeric: true }) >= 0) return undefined;
  return (
    `nats-server on ${where} has version ${version}, with which several servers do not survive a power cut; ` +
    `install ${natsVersionMin} or later there, from https://nats.io/download, first on Orrery's PATH`
  );
}

/** Why the host cannot become a server. `nodes` has the addresses of each node. */
export function admissionProblem(
  { node, address, joinId, protocolVersion, nowMs }: Applicant,
  cluster: {
    readonly list: ServerList;
    readonly nodes: ReadonlyMap<string, readonly string[]>;
    readonly nowMs: Milliseconds;
  },
): string | undefined {
  if (!isWithinSkew(String(protocolVersion)))
    return `this host's Orrery has protocol version ${protocolVersion}, and the cluster's ${PROTOCOL_VERSION}; install the version that orrery version prints on a server`;
  const skew = nowMs - cluster.nowMs;
  if (!(Math.abs(skew) <= clockSkewMax))
    return `this host's clock is ${Math.round(Math.abs(skew) / 1000)} s ${skew > 0 ? 'ahead of' : 'behind'} the cluster's; synchronize the clocks, for example with timedatectl set-ntp true`;
  const { servers } = cluster.list;
  const earlier = servers.find((server) => server.joinId === joinId);
  if (earlier?.state === 'joining' && earlier.node === node && earlier.address === address) return undefined;
  if (earlier)
    return `this directory has joined as ${earlier.node} at ${earlier.address}; run orrery host remove ${earlier.node} on a server first`;
  const hosts = new Map([...cluster.nodes, ...servers.map((server) => [server.node, [server.address]] as const)]);
  if (hosts.has(node))
    return `the cluster has a node ${node} already; run orrery host remove ${node} on a server, or choose another name with --node-name`;
  const [holder] = [...hosts].find(([, addresses]) => addresses.includes(address)) ?? [];
  if (holder)
    return `${address} is the address of the node ${holder}; run orrery host remove ${holder} on a server, or choose another with --node-ip`;
  return servers.length < serversMax
    ? undefined
    : `a cluster has at most ${serversMax} servers; join as a worker, or remove one`;
}

/** Servers join and leave one at a time. */
export function changeUnderWay(others: readonly Server[]): string | undefined {
  const { node, state } = others.find((server) => server.state !== 'member') ?? {};
  return node && `the server ${node} is still ${state}; if it does not finish, run orrery host remove ${node}`;
}

/** Why a server cannot be removed now. `healthy` has the numbers of those whose storage member works. */
export function removalProblem(
  { servers }: ServerList,
  target: Server,
  healthy: readonly number[],
): string | undefined {
  const others = servers.filter(({ number }) => number !== target.number);
  const down = others.filter(({ number }) => !healthy.includes(number));
  const isSafe = down.length === 0 || others.length - down.length > servers.length / 2;
  if (isSafe) return changeUnderWay(others);
  const names = down.map(({ node }) => node).join(' and ');
  return `removing ${target.node} would break the quorum, because storage does not work on ${names}; start or remove ${names} first`;
}

export function withApplicant(list: ServerList, { node, address, joinId }: Applicant, newRouteId: string): ServerList {
  if (list.servers.some((server) => server.joinId === joinId)) return list;
  const number = list.lastNumber + 1;
  return {
    ...list,
    lastNumber: number,
    clusterId: clusterIdOf(list) ?? newRouteId,
    routeId: list.servers.length === 1 ? newRouteId : list.routeId,
    servers: [...list.servers, { number, node, address, joinId, state: 'joining' }],
  };
}

export function withState(list: ServerList, number: number, state: Server['state'] | 'removed'): ServerList {
  const servers = list.servers.flatMap((server) => {
    if (server.number !== number) return server;
    return state === 'removed' ? [] : { ...server, state };
  });
  return { ...list, servers };
}
