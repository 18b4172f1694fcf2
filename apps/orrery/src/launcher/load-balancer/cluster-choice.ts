import type { Milliseconds } from '@orrery/runtime';

/** Longer than an election in storage, during which no API server is ready. */
const unreadyMax: Milliseconds = 15_000;

/** What is known of an API server. */
export interface ChosenServer {
  readonly isAlive: boolean;
  readonly isReady: boolean;
  /** `undefined` until it has said so. */
  readonly clusterId: string | undefined;
}

/** Keeps a worker with one cluster, where a restore or a reset of the quorum has left two at its servers' addresses. */
export class ClusterChoice {
  /** The cluster whose list of servers the worker has. */
  home: string | undefined;
  /** `undefined` while no server's cluster is known. */
  chosen: string | undefined;
  private homeUnready: Milliseconds = 0;

  /** The worker follows another cluster when no server of its own is left, or none has been ready for a while. */
  update(servers: readonly ChosenServer[], elapsed: Milliseconds): void {
    const { home } = this;
    const alive = servers.filter(({ isAlive }) => isAlive);
    const ofHome = alive.filter(({ clusterId }) => clusterId === undefined || clusterId === home);
    this.homeUnready = ofHome.some(({ isReady }) => isReady) ? 0 : this.homeUnready + elapsed;
    const ready = alive.flatMap(({ isReady, clusterId }) => (isReady && clusterId !== undefined ? [clusterId] : []));
    const stays = home !== undefined && ofHome.length > 0 && this.homeUnready < unreadyMax;
    const votesFor = (id: string) => ready.filter((one) => one === id).length + (id === this.chosen ? 0.5 : 0);
    this.chosen = stays ? home : ready.toSorted((a, b) => votesFor(b) - votesFor(a))[0];
  }

  excludes({ clusterId }: ChosenServer): boolean {
    return this.chosen !== undefined && clusterId !== undefined && clusterId !== this.chosen;
  }
}
