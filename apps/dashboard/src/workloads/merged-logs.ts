import { ApiError, codeOf, keyOf, Pod } from '@orrery/api/objects';
import { type ApiTransport, type ApiWatcher, objectPath, openResponse, queryText, retryAfterOf } from '@orrery/client';
import { errorMessage, type Milliseconds, sleepOrStop, type Timer, type Timers } from '@orrery/runtime';
import { LogLines } from './log-lines.ts';
import type { LogBatch, LogSource, LogsQuery, PodLogLine } from './protocol.ts';
import { containerStatusesOf, getRequest, listPods, podSelectionOf } from './workload-pods.ts';

const streamsMax = 30;
/** Of each container, unless the page wants older lines. */
const tailLinesDefault = 200;
/** Of one batch, and as many as the page keeps; the oldest lines are dropped. */
const linesMax = 10_000;
const batchInterval: Milliseconds = 100;
const retryDelay: Milliseconds = 2_000;
const silenceMaxMs: Milliseconds = 24 * 3_600_000;

export interface LogsContext {
  /** Both with the user's credentials. */
  readonly api: ApiWatcher;
  readonly transport: ApiTransport;
  readonly timers: Timers;
  readonly signal: AbortSignal;
  send(batch: LogBatch): void;
}

/** One run of one container. */
interface Run {
  readonly id: string;
  readonly pod: Pod;
  readonly container: string;
}

/** The logs of all containers of a workload, as pods come and go and containers restart. */
export class MergedLogs {
  private readonly pods = new Map<string, Pod>();
  /** By the id of a run. */
  private readonly sources = new Map<string, LogSource>();
  private lines: PodLogLine[] = [];
  private dropped = 0;
  private leftOut = 0;
  /** A container has sent as many lines as were asked for, so it may have older ones. */
  private isCut = false;
  private problem: string | undefined;
  private batchTimer: Timer | undefined;

  constructor(
    private readonly context: LogsContext,
    private readonly query: LogsQuery,
  ) {}

  /** Resolves when the signal has aborted. Throws `ApiError` where the request is rejected; other failures are reported in batches, and retried. */
  async run(): Promise<void> {
    const { timers, signal } = this.context;
    while (!signal.aborted) {
      let delay = retryDelay;
      await this.watchPods().catch((error: unknown) => {
        if (error instanceof ApiError && codeOf(error) < 429) throw error;
        delay = Math.max(delay, retryAfterOf(error));
        this.problem = errorMessage(error);
        this.sendSoon();
      });
      await sleepOrStop(timers, delay, signal);
    }
  }

  private async watchPods(): Promise<void> {
    const { api, transport, signal } = this.context;
    const selection = await podSelectionOf(transport, this.query);
    const { items, metadata } = await listPods(transport, selection);
    const { resourceVersion } = metadata;
    this.problem = undefined;
    this.pods.clear();
    for (const pod of items) this.pods.set(pod.metadata.uid, pod);
    this.openStreams();
    for await (const event of await api.watch(Pod, { ...selection, resourceVersion, signal })) {
      if (event.type === 'ERROR') return;
      if (event.type === 'DELETED') this.pods.delete(event.object.metadata.uid);
      else if (event.type !== 'BOOKMARK') this.pods.set(event.object.metadata.uid, event.object);
      this.openStreams();
    }
  }

  private openStreams(): void {
    const runs = new Map([...this.pods.values()].flatMap((pod) => this.runsOf(pod)).map((run) => [run.id, run]));
    // The stream of a run that is gone ends by itself, after its last lines.
    for (const [id, { state }] of this.sources) if (!runs.has(id) && state !== 'following') this.sources.delete(id);
    const waiting = [...runs.values()].filter(({ id }) => !this.sources.has(id));
    const room = Math.max(0, streamsMax - this.sources.size);
    for (const run of waiting.slice(0, room)) void this.stream(run);
    this.leftOut = Math.max(0, waiting.length - room);
    this.sendSoon();
  }

  private runsOf(pod: Pod): Run[] {
    return containerStatusesOf(pod).flatMap(({ name, restartCount, state, lastState }) => {
      const hasLog = lastState?.terminated || (!this.query.previous && (state?.running || state?.terminated));
      return hasLog ? [{ id: `${pod.metadata.uid}/${name}/${restartCount}`, pod, container: name }] : [];
    });
  }

  /** Reads one run's log to its end; after a failure it goes on behind the last line. */
  private async stream(run: Run): Promise<void> {
    const { timers, signal } = this.context;
    const name = `${run.pod.metadata.name}/${run.container}`;
    const position = { time: '' };
    do {
      this.sources.set(run.id, { name, state: 'following', problem: this.sources.get(run.id)?.problem });
      const problem = await this.read(run, name, position).then(() => undefined, errorMessage);
      this.sources.set(run.id, { name, state: problem === undefined ? 'ended' : 'failed', problem });
      this.openStreams();
      if (problem !== undefined) await sleepOrStop(timers, retryDelay, signal);
    } while (!signal.aborted && this.sources.get(run.id)?.state === 'failed');
  }

  private async read({ id, pod, container }: Run, source: string, position: { time: string }): Promise<void> {
    const { transport, timers, signal } = this.context;
    const after = position.time;
    const tailLines = this.query.older ? linesMax : tailLinesDefault;
    let count = 0;
    const parameters = {
      ...{ container, timestamps: 'true' },
      ...(this.query.previous ? { previous: 'true' } : { follow: 'true' }),
      ...(after === '' ? { tailLines } : { sinceTime: `${after.slice(0, 19)}Z` }),
    };
    const request = { ...getRequest(objectPath(Pod, keyOf(pod), 'log') + queryText(parameters)), accept: '*/*' };
    if (!transport.open) throw new Error('this connection to the API server cannot stream');
    const limits = { signal, silenceMaxMs, attemptsMax: 2 };
    const response = await openResponse({ open: transport.open.bind(transport) }, request, timers, limits);
    this.sources.set(id, { name: source, state: 'following' });
    const splitter = new LogLines();
    const take = (lines: readonly Omit<PodLogLine, 'source'>[]): void => {
      for (const line of lines) if (after === '' || line.time > after) this.lines.push({ source, ...line });
      count += lines.length;
      this.isCut ||= after === '' && count >= tailLines;
      position.time = lines.at(-1)?.time ?? position.time;
      this.dropped += this.lines.splice(0, Math.max(0, this.lines.length - linesMax)).length;
      this.sendSoon();
    };
    take([]);
    for await (const chunk of response.body) take(splitter.push(chunk));
    take(splitter.end());
  }

  private sendSoon(): void {
    if (this.context.signal.aborted) return;
    this.batchTimer ??= this.context.timers.after(batchInterval, () => {
      const { lines, dropped, leftOut, isCut, problem } = this;
      this.batchTimer = undefined;
      this.lines = [];
      this.dropped = 0;
      this.context.send({ lines, dropped, leftOut, isCut, problem, sources: [...this.sources.values()] });
    });
  }
}
