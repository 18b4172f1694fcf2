/** A host that runs the control plane. */
export interface Server {
  /** In the names of its instances, such as `storage-2`. A cluster never uses a number twice. */
  readonly number: number;
  readonly node: string;
  /** IPv4. */
  readonly address: string;
  /** `joining` until it votes in storage and has a replica of each stream. */
  readonly state: 'joining' | 'member' | 'leaving';
  /** Of its data directory, which may repeat an interrupted join. The first server has none. */
  readonly joinId?: string;
}

/** The servers of a cluster with `--node-ip`. */
export interface ServerList {
  /** Grows with each change. */
  readonly generation: number;
  /** The highest number that any server has had. */
  readonly lastNumber: number;
  /** Chosen anew when a single server gets a second. NATS servers of an earlier time cannot connect to those of this one. */
  readonly routeId?: string;
  /** See `clusterIdOf`. */
  readonly clusterId?: string;
  /** Of the clusters from which resets of the quorum have made this one. */
  readonly formerIds?: readonly string[];
  readonly servers: readonly Server[];
}

/**
 * A cluster gets its ID with its second server, and a new one in a reset of the quorum. A restored cluster has none until it grows. Release 0.4.0 stored no
 * ID, but all its servers have the same `routeId`.
 */
export function clusterIdOf(list: ServerList | undefined): string | undefined {
  return list?.clusterId ?? list?.routeId;
}

/** The ConfigMap that has the `ServerList`, as JSON under `servers`. Earlier releases have none. */
export const serverListKey = { namespace: 'kube-system', name: 'orrery-servers' } as const;

export function serverListIn(map: { readonly data?: Record<string, string> } | undefined): ServerList | undefined {
  return map?.data?.servers ? JSON.parse(map.data.servers) : undefined;
}

/** What a server knows of its cluster without a quorum. */
export interface ServerNote {
  /** This server's. */
  readonly number: number;
  /** As this server has last seen it. */
  readonly list: ServerList;
}

/** `undefined` once it has been removed. */
export function ownServer({ number, list }: ServerNote): Server | undefined {
  return list.servers.find((server) => server.number === number);
}
