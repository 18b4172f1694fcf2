import type { Milliseconds } from '@orrery/runtime';
import type { CopyReport } from '../health/peer-copy.ts';

/** For the other servers to elect leaders without this one. */
const electionWait: Milliseconds = 20_000;

/**
 * What a server does whose Raft logs are damaged, among servers on other hosts. It may have forgotten what it has acknowledged, and could then elect a
 * leader that lacks events. `peers` has `undefined` for each that is unreachable.
 */
export function planRejoin(
  own: CopyReport,
  peers: readonly (CopyReport | undefined)[],
  waitedMs: Milliseconds,
): 'discard' | 'wait' | 'keep' {
  const hasAll = (peer: CopyReport) =>
    Object.entries(own.streams).every(([stream, { last }]) => (peer.streams[stream]?.last ?? -1) >= last);
  // One of two servers has no leader, but has taken part in every acknowledgement.
  const isCurrent = (peer: CopyReport) => peer.isServing || (peers.length === 1 && !peer.isForgetful);
  // Of several such servers, one at a time starts empty.
  const canSupply = (peer: CopyReport | undefined) =>
    peer && isCurrent(peer) && peer.isIntact && hasAll(peer) && !(peer.isForgetful && peer.name < own.name);
  if (peers.every(canSupply)) return 'discard';
  if (waitedMs < electionWait) return 'wait';
  const reachable = peers.filter((peer) => peer !== undefined);
  return reachable.length === peers.length || (reachable.length > 0 && reachable.every(hasAll)) ? 'keep' : 'wait';
}
