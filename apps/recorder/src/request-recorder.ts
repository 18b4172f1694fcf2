import { fetchRequestLogs, type Recording } from '@orrery/history';
import { type Milliseconds, type Timer, Turns } from '@orrery/runtime';
import type { ServiceContext } from '@orrery/service';

/** What an API server rejected in this time before it was killed is lost. */
const intervalMs: Milliseconds = 10_000;

/** Copies the API servers' request logs into the recording: periodically, for each query of them, and at shutdown. */
export class RequestRecorder {
  private readonly turns = new Turns();
  private timer: Timer | undefined;

  constructor(
    private readonly recording: Recording,
    private readonly context: ServiceContext,
  ) {}

  onApplicationBootstrap(): void {
    this.timer = this.context.host.timers.every(intervalMs, () => void this.record());
  }

  beforeApplicationShutdown(): Promise<void> {
    this.timer?.cancel();
    return this.record(true);
  }

  /** Never rejects. */
  record(isFinal = false): Promise<void> {
    const { bus, subjects, host, instance } = this.context;
    return this.turns
      .take('', async () => {
        const { requestFile } = this.recording;
        const known = [instance, ...(await requestFile.list()).map((log) => log.instance)];
        await requestFile.update(await fetchRequestLogs(bus, subjects, known), isFinal);
      })
      .catch((error: unknown) => host.logger.debug('rejected requests are not recorded yet', { error }));
  }
}
