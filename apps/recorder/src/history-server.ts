import type { Subscription } from '@orrery/bus';
import { type History, HistoryError, type Recording, respondToQuery } from '@orrery/history';
import type { ServiceContext } from '@orrery/service';
import type { LogRecorder } from './log-recorder.ts';

/** Bounds the memory of responses; further queries wait. */
const concurrencyMax = 32;

/** Serves the recording to `RemoteHistory` clients. */
export class HistoryServer {
  private subscription: Subscription | undefined;

  constructor(
    private readonly recording: Recording,
    private readonly recorder: LogRecorder,
    private readonly context: ServiceContext,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { bus, subjects } = this.context;
    this.subscription = await bus.serve(
      subjects.history(),
      ({ data }) => respondToQuery(data, (revision) => this.historyWith(revision)),
      { concurrencyMax },
    );
  }

  async beforeApplicationShutdown(): Promise<void> {
    await this.subscription?.stop();
  }

  private async historyWith(revision: number | undefined): Promise<History> {
    await this.recorder.catchUp(revision);
    const problem = this.recorder.health();
    if (this.recording.last || problem === undefined) return this.recording;
    throw new HistoryError('unavailable', `nothing has been recorded yet: ${problem}`);
  }
}
