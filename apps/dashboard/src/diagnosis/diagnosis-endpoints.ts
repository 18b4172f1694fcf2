import type { Diagnosis, ProblemReport } from '@orrery/diagnosis';
import type { ObjectRef } from '@orrery/history';
import { SystemClock } from '@orrery/runtime';
import {
  type Context,
  call,
  count,
  type FeedContext,
  feed,
  objectRef,
  poll,
  problemOf,
  RequestError,
  segment,
} from '../endpoint/index.ts';
import type { GraphMarks } from './graph-marks.ts';

/** With the first of `total` problems. */
export interface ProblemList extends Omit<ProblemReport, 'text'> {
  readonly total: number;
  readonly marks: GraphMarks;
}

const problemsMax = 50;
const intervalMinMs = 2000;
/** Without a history, a diagnosis is a request for each kind. */
const listingIntervalMinMs = 5000;
/** A diagnosis reads the whole cluster, perhaps in the control plane's process: the pause is so many times as long. */
const pauseFactor = 5;
const intervalMaxMs = 30_000;
const target = { ...objectRef, namespace: segment };

export const diagnosisEndpoints = {
  'diagnosis.problems': feed({ namespace: segment }, ({ namespace }, context: FeedContext<ProblemList>) =>
    keepCurrent(context, () => problemsAt(context, 'live', namespace).catch(retryForNamespace)),
  ),
  'diagnosis.problemsAt': call({ namespace: segment, at: count }, ({ namespace, at }, context) =>
    problemsAt(context, at, namespace),
  ),

  'diagnosis.object': feed(target, (ref, context: FeedContext<Diagnosis>) =>
    keepCurrent(context, () => diagnosisAt(context, 'live', ref)),
  ),
  'diagnosis.objectAt': call({ ...target, at: count }, ({ at, ...ref }, context) => diagnosisAt(context, at, ref)),
};

async function problemsAt(context: Context, at: number | 'live', namespace: string): Promise<ProblemList> {
  const { graphMarks, problemReport, readCluster } = await load();
  const cluster = await readCluster(context, at, namespace);
  const { problems, waiting, unreadable } = await problemReport(cluster, namespace);
  const marks = problems.length > 0 ? graphMarks(cluster.view, namespace) : {};
  return { problems: problems.slice(0, problemsMax), total: problems.length, waiting, unreadable, marks };
}

async function diagnosisAt(context: Context, at: number | 'live', ref: ObjectRef): Promise<Diagnosis> {
  const { readCluster } = await load();
  return (await readCluster(context, at, ref.namespace)).explain(ref);
}

/** A namespace that does not exist may be created or restored, so the page is to try again. */
function retryForNamespace(error: unknown): never {
  const problem = problemOf(error);
  throw problem?.reason === 'invalid' ? new RequestError('unavailable', problem.message) : error;
}

/** A dashboard that nobody opens should not load the rules. */
async function load() {
  const { problemReport } = await import('@orrery/diagnosis');
  const { readCluster } = await import('./read-cluster.ts');
  const { graphMarks } = await import('./graph-marks.ts');
  return { graphMarks, problemReport, readCluster };
}

async function keepCurrent<Message>(context: FeedContext<Message>, read: () => Promise<Message>): Promise<void> {
  await load();
  const clock = new SystemClock();
  let tookMs = 0;
  const intervalMs = () =>
    Math.max(context.history ? intervalMinMs : listingIntervalMinMs, Math.min(pauseFactor * tookMs, intervalMaxMs));
  await poll(context, intervalMs, async () => {
    const start = clock.monotonic();
    const message = await read();
    tookMs = clock.monotonic() - start;
    return message;
  });
}
