import type { Log } from '@orrery/bus';
import { registryv1 } from '@orrery/proto';
import { type GraphResource, resourceKey, storedResources } from './graph-resources.ts';

/** Reading a longer log costs more than the lists that it saves. */
const entriesMax = 500;

/**
 * Built-in resources that have had no object up to `revision`. In a new cluster that is most of them, and listing each would be a good part of its
 * start. None where the log does not tell the cluster's whole history, object by object.
 */
export async function unwrittenResources(log: Log, revision: number, signal: AbortSignal): Promise<GraphResource[]> {
  if (revision > entriesMax || (await log.firstPosition()) !== 1 || (await log.lastPosition()) < revision) return [];
  const written = new Set<string>();
  let next = 1;
  for await (const { data, position } of log.follow({ after: 0, signal })) {
    const event = registryv1.Event.decode(data);
    // Revision 1 is the empty store.
    const isOfObject = position === 1 || event.type !== registryv1.Event_Type.TYPE_UNSPECIFIED;
    if (position !== next++ || !isOfObject) break;
    written.add(resourceKey(event));
    if (position === revision) return storedResources().filter((resource) => !written.has(resourceKey(resource)));
  }
  return [];
}
