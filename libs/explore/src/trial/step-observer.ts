import { storageKeyOf } from '@orrery/api/objects';
import { ClusterSnapshot } from '@orrery/testing';
import { simulatedPods } from '../baseline/simulated-pods.ts';
import { countId, type ObservedStep } from '../plans/calm-runs.ts';
import { hasRealOperands } from '../scenario/scenario.ts';
import type { Change } from '../state/live-objects.ts';
import { type StepEnding, signsOfBeingStuck } from '../state/step-ending.ts';
import { clusterProblems, pendingPod } from './cluster-problems.ts';
import type { TrialContext } from './trial-order.ts';

/** What a calm run has shown in the step that made these changes. */
export async function observeStep(
  { cluster, objects, operator, scenario, record }: TrialContext,
  changes: readonly Change[],
  ending: StepEnding,
): Promise<ObservedStep> {
  const counted = Map.groupBy(
    changes.filter(({ effect }) => effect !== 'updates'),
    countId,
  );
  const uids = new Set(changes.map(({ object }) => object.metadata.uid));
  // With local operands no trial begins after a step.
  const snapshot = hasRealOperands(scenario) ? new Uint8Array() : await snapshotOf({ cluster, objects });
  const observed = {
    ending,
    writes: [...operator.writes.observed],
    counts: new Map([...counted].map(([id, same]) => [id, same.length])),
    watched: [...operator.caches.watched],
    state: objects.state,
    objects: objects.all
      .filter(({ object }) => uids.has(object.metadata.uid))
      .map(({ key, object }) => ({ key, object })),
    simulatedPods: await simulatedPods(scenario, changes),
    snapshot,
  };
  // With a check, the user means the step to end as it does; without nodes, its pods to be Pending.
  if (scenario.steps[record.step]?.check !== undefined) return observed;
  return {
    ...observed,
    problems: signsOfBeingStuck(ending).length > 0 ? await clusterProblems(cluster) : undefined,
    pendingPod: scenario.nodes === 0 ? undefined : await pendingPod(cluster, observed.objects),
  };
}

async function snapshotOf({ cluster, objects }: Pick<TrialContext, 'cluster' | 'objects'>): Promise<Uint8Array> {
  const locks = [...objects.locks.values()].map(({ type, object: { metadata } }) =>
    storageKeyOf({ ...type, namespace: metadata.namespace ?? '', name: metadata.name }),
  );
  const { content } = await cluster.snapshot();
  // Events would only slow down the start of each trial.
  const saved = content.objects.filter(({ key }) => !locks.includes(key) && !key.startsWith('/registry/core/events/'));
  return new ClusterSnapshot({ ...content, objects: saved }, {}).toBytes();
}
