import type { Milliseconds } from '@orrery/runtime';

/** For the other servers to elect leaders without this one. */
const electionWait: Milliseconds = 15_000;
/** For the other servers to be restarted too. */
const recoveryWait: Milliseconds = 30_000;

export interface StartFacts {
  /** It has had a write error, or was stuck. */
  readonly isSuspect: boolean;
  readonly hasClusterState: boolean;
  readonly peers: readonly {
    readonly hasClusterState: boolean;
    readonly isWorking: boolean;
    /** Of all event streams, since this server has exited. */
    readonly hasHealthyCopy: boolean;
  }[];
  readonly waitedMs: Milliseconds;
}

/**
 * What happens to the data of one of several NATS servers before it starts, where the broker has users' events. A server that has forgotten its
 * cluster's state votes for any leader, so it joins only while all others have every event.
 */
export function planStart({
  isSuspect,
  hasClusterState,
  peers,
  waitedMs,
}: StartFacts): 'keep' | 'discard' | 'wait' | 'rebuild' {
  if (hasClusterState && !isSuspect) return 'keep';
  if (peers.every((peer) => peer.hasHealthyCopy)) return 'discard';
  if (hasClusterState) return peers.every((peer) => peer.isWorking) && waitedMs < electionWait ? 'wait' : 'keep';
  return peers.every((peer) => peer.hasClusterState) && waitedMs < recoveryWait ? 'wait' : 'rebuild';
}
