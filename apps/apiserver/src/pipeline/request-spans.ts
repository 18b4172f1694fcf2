import type { registryv1 } from '@orrery/proto';
import type { Milliseconds, RecordedSpan, SpanDescription, SpanRecorder } from '@orrery/runtime';
import type { UserInfo } from '../authentication/user-info.ts';
import type { ApiRequest } from '../http/api-request.ts';
import { isLongRunning } from '../request-info/long-running.ts';
import type { RequestInfo, ResourceRequest } from '../request-info/request-info.ts';

/** Heartbeats, Events and access reviews accompany everything: only a `traceparent` has them traced. */
const routineGroups = new Set([
  'coordination.k8s.io',
  'events.k8s.io',
  'authentication.k8s.io',
  'authorization.k8s.io',
]);
/** Kubernetes' own users, whose writes follow from other writes or from timers. */
const componentUser = /^system:(?!admin$|serviceaccount:(?!kube-system:))/;
/** kubectl sends the same random UUID with all requests of one command. */
const sessionHeader = 'kubectl-session';
const randomUuid = /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[\da-f]{4}-[\da-f]{12}$/;

export interface SpannedRequest {
  readonly request: ApiRequest;
  readonly target: RequestInfo;
  readonly user: UserInfo;
  /** Of a write. */
  readonly cause: registryv1.Cause | undefined;
  /** From `SpanRecorder.now`. */
  readonly startedAt: Milliseconds | undefined;
}

/** The span of a request, if it has a sampled `traceparent`, is a write that a traced one has caused, or is a user's write and sampled. */
export function startRequestSpan(spans: SpanRecorder, spanned: SpannedRequest): RecordedSpan | undefined {
  const { request, target, user, cause } = spanned;
  // Whoever reaches the port could otherwise fill the buffer.
  if (user.name === 'system:anonymous' || isLongRunning(target)) return undefined;
  const traceParent = request.header('traceparent');
  const isWork = cause !== undefined && target.kind === 'resource' && !isRoutine(target);
  if (!isWork && traceParent === undefined) return undefined;
  const triggers = isWork ? cause.triggers : undefined;
  const mayBeRoot = isWork && cause.controller === '' && !componentUser.test(user.name);
  const session = mayBeRoot ? request.header(sessionHeader) : undefined;
  const rootTraceId = session !== undefined && randomUuid.test(session) ? session.replaceAll('-', '') : undefined;
  return spans.start({ traceParent, triggers, mayBeRoot, rootTraceId }, () => describe(spanned));
}

/** As OpenTelemetry has it for servers, a client's mistake is no error. */
export function endRequestSpan(span: RecordedSpan, status: number): void {
  span.set({ 'http.response.status_code': status });
  span.end(status >= 500 ? String(status) : undefined);
}

function isRoutine({ group, resource }: ResourceRequest): boolean {
  return group === '' ? resource === 'events' : routineGroups.has(group);
}

function describe({ request, target, user, cause, startedAt }: SpannedRequest): SpanDescription {
  const route = target.kind === 'resource' ? routeOf(target) : undefined;
  return {
    name: route === undefined ? request.method : `${request.method} ${route}`,
    kind: 'server',
    startedAt,
    attributes: {
      'http.request.method': request.method,
      'http.route': route,
      'url.path': request.path,
      'user_agent.original': request.header('user-agent'),
      'user.name': user.name,
      'k8s.namespace.name': (target.kind === 'resource' && target.namespace) || undefined,
      'orrery.controller': cause?.controller || undefined,
      'orrery.reconcile.id': cause?.reconcileId || undefined,
      'orrery.cause.inferred': cause?.inferred || undefined,
    },
  };
}

function routeOf({ group, version, namespace, resource, name, subresource }: ResourceRequest): string {
  const api = group === '' ? '/api' : `/apis/${group}`;
  const scope = namespace !== '' && resource !== 'namespaces' && 'namespaces/{namespace}';
  return [api, version, scope, resource, name && '{name}', subresource].filter(Boolean).join('/');
}
