import { badRequest, booleanParameter, conflict, internal, isExpired, tooManyRequests } from '@orrery/api';
import { matchesWildcard } from '@orrery/api/simulation';
import { awaited, type Task, type Work } from '@orrery/runtime';
import { type ActiveFault, type ServiceContext, selectsRequest } from '@orrery/service';
import type { ApiResponse } from '../http/api-response.ts';
import { errorResponse } from '../http/error-response.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { faultyWatch, holdBack, type Strikes } from './faulty-watch.ts';

type Route = (context: ResourceContext) => Work<ApiResponse>;

/** Injects the faults that are aimed at a user or user agent. */
export class ClientFaults {
  constructor(private readonly service: Pick<ServiceContext, 'host' | 'faults'>) {}

  pass(context: ResourceContext, route: Route): Work<ApiResponse> {
    // A watch outlasts the beginning of later faults.
    const isSpared = this.service.faults?.() === undefined && context.target.verb !== 'watch';
    return isSpared ? route(context) : this.inject(context, route);
  }

  private *inject(context: ResourceContext, route: Route): Task<ApiResponse> {
    const { target, request, info } = context;
    const { host } = this.service;
    const strikes: Strikes = (kind) =>
      this.service.faults?.()?.strikingClients(kind, (fault) => isAimedAt(fault, context)) ?? [];
    const isUpdate = target.verb === 'update' || target.verb === 'patch';
    // Not thrown: the server would log it as its own error.
    if (strikes('api-error').length > 0) return errorResponse(internal('injected fault: api-error'));
    if (strikes('api-throttle').length > 0) throw tooManyRequests('Too many requests, please try again later.', 1);
    if (isUpdate && strikes('api-conflict').length > 0) throw conflict(info, target.name);
    const isWatchList = target.verb === 'watch' && booleanParameter(request.query, 'sendInitialEvents') === true;
    if (isWatchList) rejectStreamingList(strikes('stale-list'));
    const [stale] = target.verb === 'list' && !request.query.get('continue') ? strikes('stale-list') : [];
    const response = yield* stale ? staleList(context, stale.revision, route) : awaited(route(context));
    if (response.hijacked) return response;
    yield* awaited(holdBack(strikes('api-late'), 0, host.timers, request.signal));
    if (target.verb === 'watch') return faultyWatch(response, context, strikes, host);
    const isWrite = target.verb !== 'get' && target.verb !== 'list';
    return isWrite && strikes('api-lost').length > 0 ? { ...response, isLost: true } : response;
  }
}

function isAimedAt(fault: ActiveFault, { user, request, target }: ResourceContext): boolean {
  const matches = (pattern: string, text: string) => pattern === '' || matchesWildcard(pattern, text);
  return (
    matches(fault.user, user.name) &&
    matches(fault.userAgent, request.header('user-agent') ?? '') &&
    selectsRequest(fault, target)
  );
}

/** A streaming list cannot begin in the past. client-go then falls back to a plain one, for which a fault with a count keeps its strike. */
function rejectStreamingList(faults: readonly ActiveFault[]): void {
  for (const fault of faults) if (fault.strikesMax > 0) fault.strikes -= 1;
  if (faults.length > 0) throw badRequest('injected fault: stale-list');
}

/** The current list once that revision is compacted. */
function* staleList(context: ResourceContext, revision: number, route: Route): Task<ApiResponse> {
  const query = new URLSearchParams(context.request.query);
  query.set('resourceVersion', String(revision));
  query.set('resourceVersionMatch', 'Exact');
  try {
    return yield* awaited(route({ ...context, request: { ...context.request, query } }));
  } catch (error) {
    if (!isExpired(error)) throw error;
    return yield* awaited(route(context));
  }
}
