import { ExploreError, type Scenario } from '../scenario/scenario.ts';
import type { TrialOrder, TrialOutcome } from '../trial/trial-order.ts';
import { TrialWorker } from './trial-worker.driver.ts';
import type { WorkerRequest } from './worker-messages.ts';

/** Runs up to `jobs` trials at once, and only one from when the operator's copies turn out to need the same port. */
export class WorkerPool {
  private readonly workers: TrialWorker[] = [];
  private readonly idle: TrialWorker[] = [];
  private freed = Promise.withResolvers<void>();
  private isStopped = false;

  constructor(
    private readonly program: readonly string[],
    public jobs: number,
    private readonly note: (text: string) => void,
  ) {}

  install(scenario: Scenario): Promise<Uint8Array> {
    return this.request({ install: scenario }) as Promise<Uint8Array>;
  }

  run(trial: TrialOrder): Promise<TrialOutcome> {
    return this.request({ trial }) as Promise<TrialOutcome>;
  }

  /** Pending and later requests reject. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.workers.map((worker) => worker.stop()));
  }

  private async request(request: WorkerRequest): Promise<unknown> {
    while (this.workers.length - this.idle.length >= this.jobs) await this.freed.promise;
    if (this.isStopped) throw new ExploreError('the exploration was stopped');
    const worker = this.idle.pop() ?? this.startWorker();
    const isAlone = this.jobs === 1;
    try {
      return await worker.request(request);
    } catch (error) {
      if (isAlone || !(error instanceof ExploreError && error.isPortConflict)) throw error;
      if (this.jobs > 1)
        this.note(
          'The operator listens on a fixed port, so trials run one at a time. Turn that port off, or write {port} in its place.',
        );
      this.jobs = 1;
    } finally {
      this.idle.push(worker);
      this.freed.resolve();
      this.freed = Promise.withResolvers();
    }
    return this.request(request);
  }

  private startWorker(): TrialWorker {
    const worker = TrialWorker.start(this.program);
    this.workers.push(worker);
    return worker;
  }
}
