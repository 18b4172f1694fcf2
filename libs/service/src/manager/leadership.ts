import { type ApiClient, LeaderElection, type LeaderElectionOptions, type LeaseGuard } from '@orrery/client';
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

  constructor(api: ApiClient, host: Host, options: LeadershipOptions) {
    this.election = options.leaderElect ? new LeaderElection(api, host, options) : undefined;
  }

  get isLeader(): boolean {
    return this.election?.leading ?? true;
  }

  /** `undefined` where there is no election. */
  get lease(): LeaseGuard | undefined {
    return this.election;
  }

  async leaveLeadership(): Promise<void> {
    await this.election?.resign();
  }

  /** Calls `lead` for each term. Its signal aborts when the term is over. */
  start(lead: (signal: AbortSignal) => Promise<void>): void {
    if (this.election) this.election.start(lead);
    else this.onlyTerm ??= lead(this.stopping.signal);
  }

  /** Resolves when `lead` has returned and the Lease is released. May be called twice. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all([this.election?.stop(), this.onlyTerm]);
  }
}
