import { isNotFound } from '@orrery/api/objects';
import { Experiment } from '@orrery/chaos';
import { HistoryError } from '@orrery/history';
import { type Milliseconds, SystemClock } from '@orrery/runtime';
import {
  apiOf,
  type Context,
  call,
  count,
  type FeedContext,
  feed,
  historyOf,
  optional,
  poll,
  text,
} from '../endpoint/index.ts';
import { objectsAt } from '../orrery/past-picture.ts';
import { type Experiments, type ListedExperiment, viewExperiments } from './experiment-views.ts';
import { recordedRuns } from './recorded-runs.ts';

const pollInterval: Milliseconds = 1_000;
const choice = { name: optional(text), run: optional(text) };

export const experimentEndpoints = {
  'experiments.live': feed(choice, (chosen, context: FeedContext<Experiments>) =>
    poll(context, pollInterval, async () =>
      viewExperiments(await listExperiments(context), await listRuns(context), chosen),
    ),
  ),

  'experiments.past': call({ ...choice, revision: count }, async ({ revision, ...chosen }, context) => {
    const { group, resource } = Experiment;
    const history = historyOf(context);
    const objects = await objectsAt<Experiment>(history, revision, { group, resource });
    const runs = await recordedRuns(history, { revision, realNowMs: new SystemClock().now() });
    return viewExperiments(objects, runs, chosen);
  }),
};

/** None while the CRD is not installed. */
async function listExperiments(context: Context): Promise<readonly Experiment[]> {
  try {
    return (await apiOf(context).client.list(Experiment)).items;
  } catch (error) {
    if (isNotFound(error)) return [];
    throw error;
  }
}

/** None without a recorder that responds, which a banner reports. */
async function listRuns({ history }: Context): Promise<ListedExperiment[]> {
  try {
    return history ? await recordedRuns(history, { realNowMs: new SystemClock().now() }) : [];
  } catch (error) {
    if (error instanceof HistoryError) return [];
    throw error;
  }
}
