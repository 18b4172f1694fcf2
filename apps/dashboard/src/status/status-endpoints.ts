import type { Span } from '@orrery/history';
import type { Milliseconds } from '@orrery/runtime';
import { type Context, type FeedContext, Frames, feed, problemOf } from '../endpoint/index.ts';
import { repeat } from './repeat.ts';

export interface Status {
  readonly user: string;
  readonly isAdmin: boolean;
  /** A file: there is no live state, and nothing can be changed. */
  readonly isRecording: boolean;
  /** Whether services, traffic and faults are available to this user. */
  readonly hasBus: boolean;
  /** The cluster's clock; for a recording its end. */
  readonly nowMs: Milliseconds;
  /** Somebody has paused the cluster's clock. */
  readonly isPaused: boolean;
  /** Whether this user has a history, also before its span is known. */
  readonly hasHistory: boolean;
  /** Absent without access to a history. The last known while the recorder is down. */
  readonly span?: Span | undefined;
  readonly apiProblem?: string | undefined;
  readonly historyProblem?: string | undefined;
}

const spanIntervalMs = 250;
const apiIntervalMs = 1000;
/** A frozen API server accepts a request, and fails it only much later. */
const apiPatienceMs = 2000;

export const statusEndpoints = {
  status: feed({}, async (_, context: FeedContext<Status>) => {
    const { session, history, cluster, host } = context;
    const frames = new Frames(context);
    const isRecording = session.api === undefined;
    let found: Pick<Status, 'span' | 'apiProblem' | 'historyProblem'> = {};
    let last = '';
    const report = (news: typeof found): void => {
      found = { ...found, ...news };
      frames.changed();
    };
    const readSpan = async (): Promise<void> => {
      const historyProblem = await messageOfFailure(async () => report({ span: await history?.span() }));
      report({ historyProblem });
    };
    const readApi = async (): Promise<void> => {
      const late = host.timers.after(apiPatienceMs, () => report({ apiProblem: 'The API server does not respond.' }));
      report({ apiProblem: await probeApi(context).finally(() => late.cancel()) });
    };
    const render = (): Status | undefined => {
      const nowMs = isRecording ? (found.span?.last.timeMs ?? 0) : Math.ceil(host.clock.now() / 1000) * 1000;
      const { isPaused = false } = host.clock;
      const { user, isAdmin } = session;
      const has = { hasBus: cluster !== undefined, hasHistory: history !== undefined };
      const status = { user, isAdmin, isRecording, ...has, nowMs, isPaused, ...found };
      const json = JSON.stringify(status);
      if (json === last) return undefined;
      last = json;
      return status;
    };
    // Views need the span to start, but must not wait long for a dead recorder.
    const firstSpan = readSpan();
    await (isRecording ? firstSpan : Promise.race([firstSpan, host.timers.sleep(spanIntervalMs)]));
    await Promise.all([
      frames.run(render),
      repeat(context, spanIntervalMs, readSpan),
      repeat(context, apiIntervalMs, readApi),
    ]);
  }),
};

function probeApi({ session }: Context): Promise<string | undefined> {
  const request = { method: 'GET', path: '/version', contentType: '', body: new Uint8Array() } as const;
  return messageOfFailure(async () => session.api?.raw.send(request));
}

async function messageOfFailure(work: () => Promise<unknown>): Promise<string | undefined> {
  try {
    await work();
    return undefined;
  } catch (error) {
    const problem = problemOf(error);
    if (!problem) throw error;
    return problem.message;
  }
}
