import { type History, HistoryError, type Recording, respondToQuery } from '@orrery/history';
import { type ServiceContext, Startup } from '@orrery/service';
import type { LogRecorder } from './log-recorder.ts';

/** Bounds the memory of responses; further queries wait. */
const concurrencyMax = 32;

/** Serves the recording to `RemoteHistory` clients. */
export class HistoryServer {
  private readonly startup = new Startup();

  constructor(
    private readonly recording: Recording,
    private readonly recorder: LogRecorder,
    private readonly context: ServiceContext,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { bus, subjects } = this.context;
    await this.startup.open(
      () =>
        bus.serve(subjects.history(), ({ data }) => respondToQuery(data, (revision) => this.historyWith(revision)), {
          concurrencyMax,
        }),
      (subscription) => subscription.stop(),
    );
  }

  async beforeApplicationShutdown(): Promise<void> {
    await this.startup.stop();
  }

  private async historyWith(revision: number | undefined): Promise<History> {
    await this.recorder.catchUp(revision);
    const problem = this.recorder.health();
    if (this.recording.last || problem === undefined) return this.recording;
    throw new HistoryError('unavailable', `nothing has been recorded yet: ${problem}`);
  }
}
