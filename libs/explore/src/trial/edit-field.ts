import { ApiError, keyOf } from '@orrery/api/objects';
import type { FieldEdits } from '../plans/trial-plan.ts';
import { type Difference, differencesFrom, differencesText, kindOf } from '../state/comparison.ts';
import type { Rest } from './rest.ts';
import { liveObjectOf } from './step-actions.ts';
import type { TrialContext } from './trial-order.ts';

/** Changes a field and changes it back; the other objects have to follow. Returns whether the API server accepted any change. */
export async function editField(
  context: TrialContext,
  rest: Rest,
  { object, field, edits }: FieldEdits,
): Promise<boolean> {
  const { cluster, objects, record, scenario, expectations } = context;
  const live = liveObjectOf(objects, object);
  const baseline = expectations?.[record.step]?.baseline;
  if (live === undefined || baseline === undefined) return false;
  const setSpec = async (text: string, value: unknown): Promise<boolean> => {
    try {
      await cluster.api.patch(live.type, keyOf(live.object), {
        type: 'json',
        operations: [{ op: 'add', path: '/spec', value }],
      });
    } catch (error) {
      if (error instanceof ApiError) return false;
      throw error;
    }
    record.note('test', text);
    return true;
  };
  let isChanged = false;
  for (const { text, spec } of edits) {
    isChanged = (await setSpec(text, spec)) || isChanged;
    await rest.untilQuiet();
  }
  // A change that validation makes irreversible is meant to be.
  if (!isChanged || !(await setSpec(`revert ${field}`, Reflect.get(live.object, 'spec') ?? {}))) return isChanged;
  const remaining = () => differencesFrom(baseline, objects.state, scenario.ignore).filter(hasToRevert);
  await rest.until(() => remaining().length === 0);
  const [first] = remaining();
  if (first)
    record.find(
      `${`${first.key} ${first.path}`.trim()} does not revert`,
      `Before → after:\n${differencesText(remaining())}`,
    );
  return true;
}

/** Kubernetes itself keeps PVCs, and the broken pods of a StatefulSet. A status may record what has happened. */
function hasToRevert({ key, path }: Difference): boolean {
  return !['Pod', 'PersistentVolumeClaim', 'Job'].includes(kindOf(key)) && !path.startsWith('status');
}
