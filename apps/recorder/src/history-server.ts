import { type History, HistoryError, type Recording, respondToQuery } from '@orrery/history';
import { type ServiceContext, Startup } from '@orrery/service';
import type { LogRecorder } from './log-recorder.ts';
import type { RecorderMetrics } from './recorder-metrics.ts';

/** Bounds the memory of responses; further queries wait. */
const concurrencyMax = 32;

/** Serves the recording to `RemoteHistory` clients. */
export class HistoryServer {
  private readonly startup = new Startup();

  constructor(
    private readonly recording: Recording,
    private readonly recorder: LogRecorder,
    private readonly context: ServiceContext,
    private readonly metrics: RecorderMetrics,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { bus, subjects } = this.context;
    await this.startup.open(
      () => bus.serve(subjects.history(), ({ data }) => this.respond(data), { concurrencyMax }),
      (subscription) => subscription.stop(),
    );
  }

  async beforeApplicationShutdown(): Promise<void> {
    await this.startup.stop();
  }

  private respond(query: Uint8Array): Promise<Uint8Array> {
    return this.metrics.queries.timeResult(() => respondToQuery(query, (revision) => this.historyWith(revision)));
  }

  private async historyWith(revision: number | undefined): Promise<History> {
    await this.recorder.catchUp(revision);
    const problem = this.recorder.health();
    if (this.recording.last || problem === undefined) return this.recording;
    throw new HistoryError('unavailable', `nothing has been recorded yet: ${problem}`);
  }
}
