import type { Host } from '../harness/host.ts';

/** The running cluster that the cases share. A case removes what it has created. */
export interface ThreeHosts {
  /** The server that ran `orrery up`, with `--load-balancer-cidr`. */
  readonly first: Host;
  /** A server that has joined. With two servers, the quorum needs both. */
  readonly second: Host;
  readonly worker: Host;
  /** On the hosts' network, and no part of the cluster. */
  readonly client: Host;
}
