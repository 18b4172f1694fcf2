import { ApiError, keyOf, parseApiVersion } from '@orrery/api/objects';
import { ManifestError } from '@orrery/testing';
import { isManifestOf } from '../scenario/samples.ts';
import { type ManifestObject, manifestId, type Step } from '../scenario/scenario.ts';
import type { LiveObject, LiveObjects } from '../state/live-objects.ts';
import type { Rest } from './rest.ts';
import type { TrialContext } from './trial-order.ts';

export function liveObjectOf(objects: LiveObjects, manifest: ManifestObject): LiveObject | undefined {
  return objects.all.find(({ object }) => isManifestOf(manifest, object));
}

/** Does what a step says, and returns why it could not. */
export async function act({ cluster, objects }: TrialContext, step: Step): Promise<string | undefined> {
  try {
    if (step.action === 'apply') await cluster.apply(step.objects);
    for (const body of step.action === 'apply' ? [] : step.objects) {
      const live = liveObjectOf(objects, body);
      if (live === undefined) return `${manifestId(body)} does not exist`;
      const type = { ...live.type, version: parseApiVersion(body.apiVersion)?.version ?? '' };
      if (step.action === 'delete')
        await cluster.api.delete(type, keyOf(live.object), { propagationPolicy: 'Background' });
      else await cluster.api.patch(type, keyOf(live.object), { type: 'merge', body }, { fieldValidation: 'Strict' });
    }
    await objects.catchUp();
    return undefined;
  } catch (error) {
    if (error instanceof ApiError || error instanceof ManifestError) return error.message;
    throw error;
  }
}

/** As `act`, once the operator is idle, and again while that gets further: a webhook may look up each object's predecessor in its cache. */
export async function actAtRest(
  { context, rest }: { context: TrialContext; rest: Rest },
  step: Step,
): Promise<string | undefined> {
  let last: string | undefined;
  for (const _ of step.objects) {
    await rest.until(() => false, 0);
    const failure = await act(context, step);
    if (failure === undefined || failure === last) return failure;
    last = failure;
  }
  return last;
}

/** A JSON merge patch that may as well be rejected. */
export async function tryPatch({ cluster }: TrialContext, { type, object }: LiveObject, body: object): Promise<void> {
  await cluster.api.patch(type, keyOf(object), { type: 'merge', body }).catch((error: unknown) => {
    if (!(error instanceof ApiError)) throw error;
  });
}
