import { isNotFound } from '@orrery/api/objects';
import { Experiment } from '@orrery/chaos';
import type { Milliseconds } from '@orrery/runtime';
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
import { type Experiments, viewExperiments } from './experiment-views.ts';

const pollInterval: Milliseconds = 1_000;

export const experimentEndpoints = {
  'experiments.live': feed({ name: optional(text) }, ({ name }, context: FeedContext<Experiments>) =>
    poll(context, pollInterval, async () => viewExperiments(await listExperiments(context), name)),
  ),

  'experiments.past': call({ name: optional(text), revision: count }, async ({ name, revision }, context) => {
    const { group, resource } = Experiment;
    return viewExperiments(await objectsAt<Experiment>(historyOf(context), revision, { group, resource }), name);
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
