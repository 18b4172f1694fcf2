import {
  type ApiClient,
  type Informers,
  LeaderElection,
  type LeaderElectionOptions,
  type LeaseGuard,
} from '@orrery/client';
import type { Host } from '@orrery/runtime';
import type { Leader } from '../service.ts';

export interface LeadershipOptions extends LeaderElectionOptions {
  /** False: this is the only instance, and it leads without a Lease. */
  readonly leaderElect: boolean;
}

/** Runs work while this instance leads, with or without leader election. */
export class Leadership implements Leader {
  private readonly election: LeaderElection | undefined;
  private readonly stopping = new AbortController();
  /** Where there is no election. */
  private onlyTerm: Promise<void> | undefined;
  private standBy: (() => void) | undefined;

  constructor(api: ApiClient, host: Host, options: LeadershipOptions) {
    const onTaken = (): void => {
      options.onTaken?.();
      this.standBy?.();
    };
    this.election = options.leaderElect ? new LeaderElection(api, host, { ...options, onTaken }) : undefined;
  }

  get isLeader(): boolean {
    return this.election?.leading ?? true;
  }

  /** `undefined` where there is no election. */
  get lease(): LeaseGuard | undefined {
    return this.election;
  }

  /** At the start of a term: makes caches that were filled before it wait for the last writes of earlier leaders. */
  refresh(informers: Informers): void {
    const tenure = this.election?.tenure;
    if (tenure !== undefined) informers.refresh?.(tenure.inheritedVersion);
  }

  async leaveLeadership(): Promise<void> {
    await this.election?.resign();
  }

  /** Calls `lead` for each term. Its signal aborts when the term is over. `standBy` is called whenever another instance is found leading. */
  start(lead: (signal: AbortSignal) => Promise<void>, standBy?: () => void): void {
    this.standBy = standBy;
    if (this.election) this.election.start(lead);
    else this.onlyTerm ??= lead(this.stopping.signal);
  }

  /** Resolves when `lead` has returned and the Lease is released. May be called twice. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all([this.election?.stop(), this.onlyTerm]);
  }
}
