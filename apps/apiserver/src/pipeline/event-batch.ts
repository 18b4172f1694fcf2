import { causeHeader } from '@orrery/client';
import type { apiv1 } from '@orrery/proto';
import { awaited, runTask, type Task, type Work } from '@orrery/runtime';
import type { ApiResponse } from '../http/api-response.ts';
import { RequestNotes } from '../registry/request-notes.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import type { ResourceRequest } from '../request-info/request-info.ts';
import type { WriteCauses } from './write-causes.ts';

/** A larger batch is ignored: flow control counts it as one request. */
const itemsMax = 32;

type Route = (context: ResourceContext) => Work<ApiResponse>;

export function takesBatch({ verb, group, resource, name }: ResourceRequest, { items }: apiv1.Batch): boolean {
  return verb === 'create' && group === '' && resource === 'events' && name === '' && items.length <= itemsMax;
}

/**
 * Creates the request's Event and those of its batch at once, so that they share a WAL write. Authorization of a create does not see the body, and so holds
 * for all of them; each passes admission by itself.
 */
export function* createBatch(
  context: ResourceContext,
  { items }: apiv1.Batch,
  route: Route,
  causes: WriteCauses | undefined,
): Task<ApiResponse> {
  const first = runTask(route(context));
  const others = items.map((item) => runTask(isStored(itemContext(context, item, causes), route)));
  const [response, ...stored] = yield* awaited(Promise.all([first, ...others]));
  return { ...response, batch: { stored } };
}

function itemContext(context: ResourceContext, item: apiv1.BatchItem, causes?: WriteCauses): ResourceContext {
  const { request: whole, target, user } = context;
  const header = (name: string) => (name === causeHeader ? item.cause || undefined : whole.header(name));
  const request = { ...whole, header, body: item.body };
  return { ...context, request, notes: new RequestNotes(), cause: causes?.of(request, target, user) };
}

function* isStored(context: ResourceContext, route: Route): Task<boolean> {
  try {
    return (yield* awaited(route(context))).status === 201;
  } catch {
    // The client sends it again by itself, and that request reports the error.
    return false;
  }
}
