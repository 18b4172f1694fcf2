import { forbidden, type ResourceCatalog, type ResourceInfo, storedRowOf } from '@orrery/api';
import { awaited, type Eventually, type Host, runTask, type Task, taskPromise, type Work } from '@orrery/runtime';
import type { AuditRecord, AuditTrail } from '../audit/audit-trail.ts';
import type { Impersonation } from '../authentication/impersonation.ts';
import { headerPairs } from '../authentication/request/header-pairs.ts';
import type { RequestAuthenticator } from '../authentication/request/request-authenticator.ts';
import { anonymous, nobody, type UserInfo } from '../authentication/user-info.ts';
import type { Decision } from '../authorization/authorization-mode.ts';
import { type Authorizer, refusalOf } from '../authorization/authorizer.ts';
import { intercepted } from '../client-faults/intercepted.ts';
import type { RequestInterceptor } from '../client-faults/request-interceptor.ts';
import type { ClockLinks } from '../clock-links/clock-links.ts';
import type { DefinitionCatalog } from '../custom-resources/definition-catalog.ts';
import type { FlowGate } from '../flow-control/flow-gate.ts';
import type { ApiRequest } from '../http/api-request.ts';
import type { ApiResponse } from '../http/api-response.ts';
import { errorResponse, isUnexpected } from '../http/error-response.ts';
import { unknownPath } from '../http/page-not-found.ts';
import type { ClientCertificateMetrics } from '../metrics/client-certificate-metrics.ts';
import type { RequestMetrics } from '../metrics/request-metrics.ts';
import { acceptsOtherEncoding, inPreferredEncoding } from '../negotiation/protobuf-responder.ts';
import { RequestNotes } from '../registry/request-notes.ts';
import { RequestTurn } from '../registry/request-turn.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { isLongRunning } from '../request-info/long-running.ts';
import { type PathRequest, type RequestInfo, requestInfoOf } from '../request-info/request-info.ts';
import { requestSubject } from '../request-info/request-subject.ts';
import type { RequestLogKeeper } from '../request-log/request-log-keeper.ts';
import { createBatch, takesBatch } from './event-batch.ts';
import type { RequestDeadline } from './request-deadline.ts';
import { endRequestSpan, startRequestSpan } from './request-spans.ts';
import { checkRoute } from './route-check.ts';
import type { WriteCauses } from './write-causes.ts';

/** Answers requests for resources, and for everything else. */
export interface RequestRoutes {
  resource(context: ResourceContext): Work<ApiResponse>;
  path(request: ApiRequest, target: PathRequest, user: UserInfo): Promise<ApiResponse>;
  /** Does an extension API server serve the path? Then it speaks whatever media types it likes. */
  isRemote(path: string): boolean;
  /** The extension API server's answer; `undefined`: this server serves the path. */
  remote(request: ApiRequest, user: UserInfo): Promise<ApiResponse> | undefined;
}

/** The steps in front of the routes. */
export interface PipelineSteps {
  readonly authenticator: RequestAuthenticator;
  /** Without it nothing is written down. */
  readonly audit: AuditTrail | undefined;
  readonly impersonation: Impersonation;
  readonly interceptor?: RequestInterceptor | undefined;
  readonly clockLinks?: ClockLinks;
  readonly flowGate: Pick<FlowGate, 'pass'>;
  readonly authorizer: Authorizer;
  readonly deadline: RequestDeadline;
  /** Without it, writes are stored without their causes. */
  readonly causes?: WriteCauses | undefined;
  readonly requestLog?: RequestLogKeeper;
  readonly metrics: RequestMetrics;
  readonly certificateMetrics: ClientCertificateMetrics;
}

/** One request on its way. */
interface Exchange {
  readonly target: RequestInfo;
  /** What authorization, audit and flow control take the target for, see `requestSubject`. */
  readonly authorizedAs: RequestInfo;
  readonly auditId: string;
  readonly notes: RequestNotes;
  /** Milliseconds since the epoch. */
  readonly receivedAt: number;
  /** The same by the finer clock of spans, where tracing is on. */
  readonly startedAt: number | undefined;
  /** Headers that its answer carries whatever it is. */
  readonly headers: Record<string, string>;
  /** Where the audit policy has a rule for it. */
  record: AuditRecord | undefined;
  /** After impersonation, once authorization has begun. */
  user: UserInfo | undefined;
  isAuthorized: boolean;
}

const auditIdHeader = 'audit-id';
/** A longer one is cut, as upstream does. */
const auditIdLengthMax = 64;

/**
 * One request from credentials to answer: authentication, audit, impersonation, flow control, authorization, routing. Never throws. Impersonation comes before
 * flow control, as with upstream: a request belongs to the flow of the user that it is made as.
 */
export class RequestPipeline {
  constructor(
    private readonly resources: ResourceCatalog & Pick<DefinitionCatalog, 'findNewest'>,
    private readonly steps: PipelineSteps,
    private readonly routes: RequestRoutes,
    private readonly host: Pick<Host, 'clock' | 'ids' | 'logger' | 'timers' | 'spans'>,
  ) {}

  handle(request: ApiRequest): Promise<ApiResponse> {
    return taskPromise(this.respond(request));
  }

  private *respond(request: ApiRequest): Task<ApiResponse> {
    const target = requestInfoOf(request);
    const auditId = (request.header(auditIdHeader) ?? this.host.ids.uuid()).slice(0, auditIdLengthMax);
    const headers: Record<string, string> = { 'Audit-Id': auditId };
    const receivedAt = this.host.clock.now();
    const authorizedAs = requestSubject(target, request.query);
    const notes = new RequestNotes(new RequestTurn(this.host));
    const exchange: Exchange = {
      target,
      authorizedAs,
      auditId,
      notes,
      receivedAt,
      startedAt: this.host.spans?.now(),
      headers,
      record: undefined,
      user: undefined,
      isAuthorized: false,
    };
    const finish = this.steps.metrics.begin(target, request.method, request.query, notes);
    const { clockLinks, deadline } = this.steps;
    const accept = request.header('accept');
    const mayBeEncoded = acceptsOtherEncoding(accept, target) && !this.routes.isRemote(request.path);
    let response: ApiResponse;
    let user: UserInfo | undefined;
    try {
      const authenticated = yield* awaited(this.authenticate(request, notes));
      user = authenticated;
      exchange.record = this.audit(request, exchange, user);
      const serve = () => deadline.run(request, target, (timed) => this.impersonate(timed, exchange, authenticated));
      const failed = (error: unknown) => this.failed(request, exchange, error);
      response = yield* clockLinks?.wrap({ request, target, user }, serve, failed) ?? serve();
    } catch (error) {
      // Who cannot be authenticated is written down as well.
      if (user === undefined) exchange.record = this.audit(request, exchange, nobody);
      response = this.failed(request, exchange, error);
    }
    response = exchange.record?.answered(response) ?? response;
    if (mayBeEncoded) response = yield* this.encoded(response, request, auditId);
    if (notes.span) endRequestSpan(notes.span, response.status);
    if (user === undefined || user.name === anonymous.name) response = { ...response, isUnauthenticated: true };
    return finish({ ...withWarnings(response, notes), headers: { ...response.headers, ...headers } });
  }

  /** Before this point only watches are in protobuf. */
  private *encoded(response: ApiResponse, request: ApiRequest, auditId: string): Task<ApiResponse> {
    try {
      return yield* awaited(inPreferredEncoding(response, request.header('accept'), this.host.timers));
    } catch (error) {
      this.host.logger.error('response could not be encoded', { error, path: request.path, auditId });
      return errorResponse(error);
    }
  }

  private failed(request: ApiRequest, exchange: Exchange, error: unknown): ApiResponse {
    const { target, user, isAuthorized, notes, auditId } = exchange;
    if (isUnexpected(error))
      this.host.logger.error('request failed', { error, method: request.method, path: request.path, auditId });
    if (target.kind === 'resource' && user !== undefined) {
      const stage = isAuthorized ? 'admission' : 'authorization';
      this.steps.requestLog?.failed({ request, target, user, stage, content: notes.content, error });
    }
    return errorResponse(error);
  }

  private authenticate({ credentials, path, rawHeaders = [] }: ApiRequest, notes: RequestNotes): Eventually<UserInfo> {
    const { busUser, certificate, token } = credentials;
    if (certificate) this.steps.certificateMetrics.presented(certificate);
    const evidence = { busUser, certificate, token, path, headers: () => headerPairs(rawHeaders) };
    return this.steps.authenticator.authenticate(evidence, notes);
  }

  private audit(request: ApiRequest, exchange: Exchange, user: UserInfo): AuditRecord | undefined {
    return this.steps.audit?.begin({
      ...exchange,
      target: exchange.authorizedAs,
      request,
      user,
      longRunning: isLongRunning(exchange.target),
    });
  }

  private impersonate(request: ApiRequest, exchange: Exchange, authenticated: UserInfo): Work<ApiResponse> {
    const impersonating = this.steps.impersonation.apply(authenticated, request, exchange.authorizedAs);
    if (impersonating === undefined) return this.enqueue(request, exchange, authenticated);
    return impersonating.then((user) => {
      exchange.record?.actsAs(user);
      return runTask(this.enqueue(request, exchange, user));
    });
  }

  private enqueue(request: ApiRequest, exchange: Exchange, user: UserInfo): Work<ApiResponse> {
    const { target, authorizedAs, headers, notes, startedAt } = exchange;
    const cause = target.kind === 'resource' ? this.steps.causes?.of(request, target, user) : undefined;
    const { spans } = this.host;
    notes.span = spans && startRequestSpan(spans, { request, target, user, cause, startedAt });
    const queuedAt = this.host.clock.now();
    const { flowGate, interceptor } = this.steps;
    const pass = (passed: ApiRequest) =>
      flowGate.pass(passed, authorizedAs, user, headers, () => {
        notes.waited(queuedAt, this.host.clock.now());
        return this.route(passed, exchange, user, cause);
      });
    return interceptor ? intercepted(interceptor, { request, target, user }, pass) : pass(request);
  }

  private *route(
    request: ApiRequest,
    exchange: Exchange,
    user: UserInfo,
    cause: ResourceContext['cause'],
  ): Task<ApiResponse> {
    const { target, authorizedAs, notes } = exchange;
    exchange.user = user;
    const decision = yield* awaited(this.steps.authorizer.decide(user, authorizedAs));
    if (exchange.record) annotateDecision(notes, decision);
    const refusal = refusalOf(decision, user, authorizedAs);
    if (refusal !== undefined) throw refused(authorizedAs, refusal);
    exchange.isAuthorized = true;
    const remote = this.routes.remote(request, user);
    if (remote !== undefined) return yield* awaited(remote);
    if (target.kind === 'path') return yield* awaited(this.routes.path(request, target, user));
    const info = yield* this.resources.findNewest(target.group, target.version, target.resource);
    if (info === undefined) throw unknownPath(request.path, this.resources.table.release);
    checkRoute(info, target, request);
    if (info.deprecationWarning !== undefined) notes.warn(info.deprecationWarning);
    for (const warning of info.custom?.warnings ?? []) notes.warn(warning);
    const stored = this.storedForm(info);
    const onSent = this.steps.causes?.watcher(request, target, user);
    const onOpen = info.custom && this.steps.requestLog?.watcher(request, target, user);
    const context = { request, target, info, stored, user, notes, cause, onSent, onOpen };
    const { batch } = request;
    // The audit log and an interceptor want to see each Event in a request of its own.
    if (batch && takesBatch(target, batch) && !exchange.record && this.steps.interceptor?.user !== user.name)
      return yield* createBatch(context, batch, (one) => this.routes.resource(one), this.steps.causes);
    return yield* awaited(this.routes.resource(context));
  }

  /** What the registry works on. A custom resource is worked on in the version of the request, and converted where it is read and written. */
  private storedForm(info: ResourceInfo): ResourceInfo {
    return info.custom === undefined ? storedRowOf(this.resources, info) : info;
  }
}

/** Clients are warned whatever the answer is, errors too. */
function withWarnings(response: ApiResponse, { warnings }: RequestNotes): ApiResponse {
  if (warnings.length === 0) return response;
  return { ...response, warnings: [...(response.warnings ?? []), ...warnings] };
}

/** The reason names the role and binding that allowed the request, which is how people find out why a program may do something. */
function annotateDecision(notes: RequestNotes, { verdict, reason, error }: Decision): void {
  const undecided = verdict !== 'allow' && error !== undefined;
  if (!undecided) notes.annotate('authorization.k8s.io/decision', verdict === 'allow' ? 'allow' : 'forbid');
  notes.annotate('authorization.k8s.io/reason', undecided ? 'internal error' : reason);
}

function refused(target: RequestInfo, detail: string): Error {
  if (target.kind === 'path') return forbidden({ group: '', resource: '' }, '', detail);
  return forbidden(target, target.name, detail);
}
