import { Turns } from '@orrery/runtime';
import { checkedDuration, type Duration, hour } from './checked-duration.ts';
import type { ControlledCluster } from './controlled-cluster.ts';
import { RunningOperation } from './running-operation.ts';

export interface OperationOptions {
  /** For the history. Default `system:admin`, the user of a test. */
  readonly user?: string | undefined;
  /** Aborts when the client is gone. */
  readonly signal?: AbortSignal | undefined;
  /** For how long the operation may make no progress. Default `2m`; `null`: no deadline. */
  readonly timeout?: Duration | null | undefined;
}

/** Runs a cluster's operations one at a time. The wait for a turn needs no deadline, because each operation before it has one. */
export class OperationQueue {
  isStopped = false;
  private readonly turns = new Turns();
  private running: RunningOperation | undefined;

  constructor(private readonly cluster: ControlledCluster) {}

  get progress(): string | undefined {
    return this.running?.progress;
  }

  /** Ends the operation that runs, and rejects later ones. */
  stop(): void {
    this.isStopped = true;
    this.running?.stop();
  }

  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.turns.take('', work);
  }

  /** Within a turn, or before the control API is served. */
  async run<T>(
    name: string,
    { signal, timeout = '2m' }: OperationOptions,
    work: (operation: RunningOperation) => Promise<T>,
  ): Promise<T> {
    const limit = timeout === null ? Number.POSITIVE_INFINITY : checkedDuration('timeout', timeout, hour);
    this.running = new RunningOperation(name, this.cluster, limit);
    if (this.isStopped) this.running.stop();
    try {
      return await this.running.run(work, signal);
    } finally {
      this.running = undefined;
    }
  }
}
