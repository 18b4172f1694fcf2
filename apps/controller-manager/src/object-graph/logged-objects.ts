import type { ApiObject } from '@orrery/api/objects';
import type { Log } from '@orrery/bus';
import { type RegistryEvent, readRegistryEvent } from '@orrery/client';
import { registryv1 } from '@orrery/proto';
import { type GraphResource, resourceKey, storedResources } from './graph-resources.ts';

/** All objects of a resource. */
export interface LoggedResource {
  readonly resource: GraphResource;
  readonly items: ApiObject[];
}

/** Reading a longer log costs more than the lists that it saves. */
const entriesMax = 500;

/**
 * The built-in resources as of `revision`, read from the log: to list each would be a good part of a new cluster's start. None where the log does not tell
 * the cluster's whole history, object by object; none that it tells encrypted.
 */
export async function loggedObjects(log: Log, revision: number, signal: AbortSignal): Promise<LoggedResource[]> {
  const events = await wholeHistory(log, revision, signal);
  if (events === undefined) return [];
  const byResource = Map.groupBy(events, ({ event }) => resourceKey(event));
  return storedResources().flatMap((resource) => {
    const changes = byResource.get(resourceKey(resource)) ?? [];
    return changes.some(({ isEncrypted }) => isEncrypted) ? [] : [{ resource, items: objectsAfter(changes) }];
  });
}

async function wholeHistory(log: Log, revision: number, signal: AbortSignal): Promise<RegistryEvent[] | undefined> {
  if (revision > entriesMax || (await log.firstPosition()) !== 1 || (await log.lastPosition()) < revision)
    return undefined;
  const events: RegistryEvent[] = [];
  for await (const { data, position } of log.follow({ after: 0, signal })) {
    const read = readRegistryEvent(data, position);
    // Revision 1 is the empty store.
    const isOfObject = position === 1 || read.event.type !== registryv1.Event_Type.TYPE_UNSPECIFIED;
    if (position !== events.length + 1 || !isOfObject) break;
    events.push(read);
    if (position === revision) return events;
  }
  return undefined;
}

function objectsAfter(changes: readonly RegistryEvent[]): ApiObject[] {
  const last = new Map(changes.map((read) => [`${read.event.namespace}/${read.event.name}`, read]));
  return [...last.values()]
    .filter(({ event }) => event.type !== registryv1.Event_Type.TYPE_DELETED)
    .map(({ object }) => object);
}
