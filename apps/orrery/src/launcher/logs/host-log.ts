import { errorMessage, parseTime, SystemClock, SystemTimers, sleepOrStop } from '@orrery/runtime';
import type { OtherHost } from '../../channels/hosts/other-host.driver.ts';
import { lastOf } from '../../terminal/last-of.ts';
import type { LogLine } from './log-line.ts';
import type { FedLine, ServiceLogRequest } from './service-log-feed.ts';

const retryDelayMs = 2_000;
/** Of the lines that a host has logged while it was unreachable. */
const missedLinesMax = 1_000;

/** The logs of the services of another host. Nothing here rejects: `warn` gets each outage once. */
export class HostLog {
  private lines: AsyncGenerator<FedLine> | undefined;
  /** Lines up to this time are not shown after an outage. */
  private newestTime = new SystemClock().now();
  private isMissing = false;

  constructor(
    private readonly host: OtherHost,
    private readonly request: Omit<ServiceLogRequest, 'node'>,
    private readonly signal: AbortSignal,
    private readonly warn: (text: string) => void,
  ) {}

  /** What it has logged so far. */
  last(tail = this.request.tail): Promise<LogLine[]> {
    const request: ServiceLogRequest = { ...this.request, tail, node: this.host.node };
    this.lines = this.host.follow(['service-logs', request], this.signal);
    return lastOf(this.read(), tail);
  }

  /** After `last`, until the signal aborts; also across restarts of the host. */
  async follow(show: (line: LogLine) => void): Promise<void> {
    while (!this.signal.aborted) {
      for await (const line of this.read()) show(line);
      await sleepOrStop(new SystemTimers(), retryDelayMs, this.signal);
      const shown = this.newestTime;
      for (const line of await this.last(missedLinesMax)) if (timeOf(line) > shown) show(line);
    }
  }

  private async *read(): AsyncGenerator<LogLine> {
    const { host } = this;
    try {
      for (let next = await this.lines?.next(); next && !next.done; next = await this.lines?.next()) {
        this.isMissing = false;
        if (next.value === 'caught-up') return;
        const { unit, message } = next.value;
        this.newestTime = Math.max(this.newestTime, timeOf(next.value));
        yield { ...next.value, unit: host.nameOf(unit), message: String(message) };
      }
    } catch (error) {
      if (!this.isMissing && !this.signal.aborted)
        this.warn(`the logs of ${host.node} are missing: ${errorMessage(error)}`);
      this.isMissing = true;
    }
  }
}

function timeOf({ time = '' }: LogLine): number {
  return parseTime(time) ?? 0;
}
