import type { ConsumerReport, EventSurvey, SurveyedStream } from '@orrery/bus';
import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { messageOf } from '../description/chaos-error.ts';
import type { EventOutcome } from '../description/result.ts';
import { consumerStall } from './consumer-stall.ts';
import { type StreamLoss, streamLoss } from './stream-loss.ts';

const interval: Milliseconds = 1_000;
const nothing: EventSurvey = { streams: [], consumers: [], unreadable: [] };

/** Watches the users' streams during one run. It emits nothing, so it judges only the events that the services emit. */
export class EventWatch {
  /** By stream: its last reading without a loss. */
  private readonly intact = new Map<string, SurveyedStream>();
  private readonly losses = new Map<string, StreamLoss>();
  private readonly ending = new AbortController();
  private initial = nothing;
  private latest = nothing;
  private polling: Promise<void> | undefined;

  constructor(
    private readonly survey: () => Promise<EventSurvey>,
    private readonly host: ChaosCluster['host'],
    private readonly signal: AbortSignal,
  ) {}

  /** What `orrery why` would say now. */
  get problems(): string[] {
    return this.latest.consumers.flatMap(({ problems }) => problems);
  }

  /** Before the faults. */
  async start(): Promise<void> {
    await this.read();
    this.initial = this.latest;
    this.polling = this.readWhile(() => true, AbortSignal.any([this.signal, this.ending.signal]));
  }

  /** After the faults: waits up to `timeout` for whole streams, and as long for consumers. `undefined` without streams. */
  async outcome(timeout: Milliseconds, awaitsConsumers: boolean): Promise<EventOutcome | undefined> {
    this.ending.abort();
    await this.polling;
    await this.read();
    const deadline = this.host.clock.now() + timeout;
    const mayHeal = () => this.unavailable().length > 0 || [...this.losses.values()].some(({ isFinal }) => !isFinal);
    await this.readWhile(() => mayHeal() && this.host.clock.now() < deadline);
    const unavailable = this.unavailable();
    const unchecked = this.initial.unreadable.map(({ text }) => text);
    if (this.intact.size === 0 && unchecked.length === 0) return undefined;
    const lost = [...this.losses.values()].map(({ text }) => text);
    const isWhole = lost.length + unavailable.length === 0;
    return { lost, unavailable, unchecked, ...(awaitsConsumers && isWhole && { stalled: await this.stalls(timeout) }) };
  }

  private async stalls(timeout: Milliseconds): Promise<string[]> {
    const { clock } = this.host;
    const deadline = clock.now() + timeout;
    let open = this.latest.consumers.map((recovered) => ({
      initial: sameIn(this.initial, recovered),
      recovered,
      now: recovered,
    }));
    // A long ack wait declares slow handlers: one that began in time may finish.
    const isExcused = ({ oldest }: ConsumerReport) =>
      oldest?.isOverdue === false && clock.now() - oldest.runningMs < deadline;
    await this.readWhile(() => {
      open = open.map((one) => ({ ...one, now: sameIn(this.latest, one.now) ?? one.now })).filter(consumerStall);
      return open.some(({ now }) => clock.now() < deadline || (isExcused(now) && sameIn(this.latest, now)));
    });
    return open.flatMap((one) => consumerStall(one) ?? []);
  }

  private async readWhile(goesOn: () => boolean, signal = this.signal): Promise<void> {
    while (goesOn() && !signal.aborted) {
      await sleepOrStop(this.host.timers, interval, signal);
      if (!signal.aborted) await this.read();
    }
  }

  /** The streams that could be read earlier, and not now. */
  private unavailable(): string[] {
    return [...this.intact.keys()].filter((name) =>
      this.latest.unreadable.some(({ stream = name }) => stream === name),
    );
  }

  private async read(): Promise<void> {
    this.latest = await this.survey().catch((error: unknown) => ({
      ...nothing,
      unreadable: [{ text: `The event streams could not be read: ${messageOf(error)}.` }],
    }));
    const [{ streams }, unavailable] = [this.latest, this.unavailable()];
    for (const [name, before] of this.intact) {
      if (unavailable.includes(name) || this.losses.get(name)?.isFinal) continue;
      const loss = streamLoss(
        before,
        streams.find((one) => one.name === name),
      );
      if (loss) this.losses.set(name, loss);
      else this.losses.delete(name);
    }
    for (const stream of streams) if (!this.losses.has(stream.name)) this.intact.set(stream.name, stream);
  }
}

function sameIn({ consumers }: EventSurvey, { service, stream }: ConsumerReport): ConsumerReport | undefined {
  return consumers.find((one) => one.service === service && one.stream === stream);
}
