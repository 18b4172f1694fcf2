import { ExploreError, type Scenario } from '../scenario/scenario.ts';
import type { TrialOrder, TrialOutcome } from '../trial/trial-order.ts';
import { TrialWorker } from './trial-worker.driver.ts';
import type { WorkerRequest } from './worker-messages.ts';

/** Runs up to `jobs` trials at once, and only one from when the operator's copies turn out to need the same port. */
export class WorkerPool {
  private readonly workers: TrialWorker[] = [];
  private readonly idle: TrialWorker[] = [];
  private readonly waiting = new Set<TrialWorker>();
  private busyCount = 0;
  private freed = Promise.withResolvers<void>();
  private isStopped = false;

  constructor(
    private readonly program: readonly string[],
    public jobs: number,
    /** How many more may begin while others only wait for a timer. */
    private spare: number,
    private readonly note: (text: string) => void,
  ) {}

  /** The most trials that may be under way. */
  get capacity(): number {
    return this.jobs + this.spare;
  }

  install(scenario: Scenario): Promise<Uint8Array> {
    return this.request({ install: scenario }) as Promise<Uint8Array>;
  }

  run(trial: TrialOrder, onStart?: () => void): Promise<TrialOutcome> {
    return this.request({ trial }, onStart) as Promise<TrialOutcome>;
  }

  /** Pending and later requests reject. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.workers.map((worker) => worker.stop()));
  }

  private async request(request: WorkerRequest, onStart?: () => void): Promise<unknown> {
    while (this.busyCount >= this.jobs + Math.min(this.spare, this.waiting.size)) await this.freed.promise;
    if (this.isStopped) throw new ExploreError('the exploration was stopped');
    const worker = this.idle.pop() ?? this.startWorker();
    const isAlone = this.jobs === 1;
    this.busyCount += 1;
    try {
      // The operator that another worker has kept would hold the port.
      if (isAlone) await Promise.all(this.idle.splice(0).map((other) => other.stop()));
      onStart?.();
      return await worker.request(request);
    } catch (error) {
      if (isAlone || !(error instanceof ExploreError && error.isPortConflict)) throw error;
      if (this.jobs > 1)
        this.note(
          'The operator listens on a fixed port, so trials run one at a time. Turn that port off, or write {port} in its place.',
        );
      [this.jobs, this.spare] = [1, 0];
    } finally {
      this.idle.push(worker);
      this.busyCount -= 1;
      this.noteWait(worker, false);
    }
    return this.request(request, onStart);
  }

  private noteWait(worker: TrialWorker, isWaiting: boolean): void {
    if (isWaiting) this.waiting.add(worker);
    else this.waiting.delete(worker);
    this.freed.resolve();
    this.freed = Promise.withResolvers();
  }

  private startWorker(): TrialWorker {
    const worker = TrialWorker.start(this.program);
    worker.onWait = (isWaiting) => this.noteWait(worker, isWaiting);
    this.workers.push(worker);
    return worker;
  }
}
