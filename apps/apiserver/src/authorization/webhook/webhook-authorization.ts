import { jsonKind, type SubjectAccessReviewSpec, type SubjectAccessReviewStatus } from '@orrery/api';
import { BoundedMap, type Host, type Milliseconds } from '@orrery/runtime';
import type { UserInfo } from '../../authentication/user-info.ts';
import { MatchConditionsError } from '../../expressions/match-conditions.ts';
import type { AuthorizationMetrics } from '../../metrics/authorization-metrics.ts';
import type { HttpExchange } from '../../remote-servers/http-exchange.ts';
import { answeredStatus, ReviewPost, ReviewPostError, type ReviewServer } from '../../remote-servers/review-post.ts';
import type { RequestInfo } from '../../request-info/request-info.ts';
import type { AuthorizationMode, Decision, UserRules } from '../authorization-mode.ts';
import { type AccessReviewVersion, accessReview, accessReviewSpec } from './access-review.ts';
import { ReviewConditions } from './review-conditions.ts';

export interface WebhookAuthorizationConfig {
  /** In metrics and logs. */
  readonly name: string;
  /** Where `SubjectAccessReview`s are posted. */
  readonly access: ReviewServer;
  readonly version: AccessReviewVersion;
  /** For one attempt. */
  readonly timeout: Milliseconds;
  /** How long an answer that allows is kept; 0: it is not. */
  readonly authorizedTtl: Milliseconds;
  /** The same for all other answers. */
  readonly unauthorizedTtl: Milliseconds;
  /** The verdict where the webhook, or a condition, fails. */
  readonly onFailure: 'noOpinion' | 'deny';
  /** CEL: the webhook is asked where all of them hold. */
  readonly matchConditions: readonly string[];
}

interface Answer {
  readonly status: SubjectAccessReviewStatus;
  /** Of `Clock.monotonic`. */
  readonly until: Milliseconds;
}

/** Answers that are kept, of one webhook: upstream's limit. */
const answersMax = 8_192;
/** Characters of what a client chooses freely in a question whose answer is kept, so that nobody fills the memory with long names. */
const keptCharactersMax = 10_000;

/** Lets another service decide. */
export class WebhookAuthorization implements AuthorizationMode {
  readonly name = 'Webhook';
  private readonly answers = new BoundedMap<string, Answer>(answersMax);
  private readonly conditions: ReviewConditions | undefined;
  private readonly post: ReviewPost;

  /** Throws `ServerAddressError`. */
  constructor(
    private readonly config: WebhookAuthorizationConfig,
    exchange: HttpExchange,
    private readonly metrics: AuthorizationMetrics,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'logger'>,
  ) {
    const { name, access, timeout, matchConditions } = config;
    const observe = (result: string, took: Milliseconds): void => metrics.asked(name, result, took);
    this.post = new ReviewPost(access, { timeout, observe }, exchange, host);
    this.conditions = matchConditions.length > 0 ? new ReviewConditions(matchConditions) : undefined;
  }

  decide(user: UserInfo, request: RequestInfo): Decision | Promise<Decision> {
    const spec = accessReviewSpec(user, request);
    try {
      if (!this.isAskedAbout(spec)) return { verdict: 'noOpinion', reason: '' };
    } catch (error) {
      if (error instanceof MatchConditionsError) return this.undecided(error);
      throw error;
    }
    const key = JSON.stringify(spec);
    const known = this.answers.use(key);
    if (known !== undefined && this.host.clock.monotonic() < known.until) return decisionOf(known.status);
    return this.ask(spec, isShort(request) ? key : undefined);
  }

  rulesOf(): UserRules {
    return { rules: [], problems: ['webhook authorizer does not support user rule resolution'], isComplete: false };
  }

  private isAskedAbout(spec: SubjectAccessReviewSpec): boolean {
    if (this.conditions === undefined) return true;
    const { clock } = this.host;
    const began = clock.monotonic();
    let outcome: 'matches' | 'excluded' | 'failed' = 'failed';
    try {
      const holds = this.conditions.hold(spec);
      outcome = holds ? 'matches' : 'excluded';
      return holds;
    } finally {
      this.metrics.matched(this.config.name, outcome, clock.monotonic() - began);
    }
  }

  /** `key`: under which the answer is kept. */
  private async ask(spec: SubjectAccessReviewSpec, key: string | undefined): Promise<Decision> {
    const { name, version, onFailure, authorizedTtl, unauthorizedTtl } = this.config;
    try {
      const status = statusOf(answeredStatus(await this.post.send(accessReview(version, spec))));
      const ttl = status.allowed ? authorizedTtl : unauthorizedTtl;
      if (key !== undefined && ttl > 0) this.answers.set(key, { status, until: this.host.clock.monotonic() + ttl });
      return decisionOf(status);
    } catch (error) {
      if (!(error instanceof ReviewPostError)) throw error;
      this.host.logger.error('authorization webhook failed', { name, error });
      if (onFailure === 'noOpinion') this.metrics.failedOpen(name, error.result);
      return this.undecided(error);
    }
  }

  private undecided({ message }: Error): Decision {
    return { verdict: this.config.onFailure, reason: '', error: message };
  }
}

const statusTypes = { allowed: 'boolean', denied: 'boolean', reason: 'string', evaluationError: 'string' } as const;
const goTypes = { boolean: 'bool', string: 'string' } as const;

/** Throws `ReviewPostError` where the answer is not of the form that it must have. */
function statusOf(answer: Readonly<Record<string, unknown>>): SubjectAccessReviewStatus {
  for (const [name, type] of Object.entries(statusTypes)) {
    const value = answer[name] ?? undefined;
    if (value === undefined || typeof value === type) continue;
    const found = jsonKind(value);
    const field = `SubjectAccessReviewStatus.status.${name} of type ${goTypes[type]}`;
    throw new ReviewPostError(`json: cannot unmarshal ${found} into Go struct field ${field}`, 'error', false);
  }
  const { allowed, denied, reason } = answer as Partial<SubjectAccessReviewStatus>;
  return { allowed: allowed === true, ...(denied && { denied }), ...(reason && { reason }) };
}

function decisionOf({ allowed, denied, reason }: SubjectAccessReviewStatus): Decision {
  const said = reason ?? '';
  if (denied && allowed) {
    const error = 'webhook subject access review returned both allow and deny response';
    return { verdict: 'deny', reason: said, error };
  }
  if (denied) return { verdict: 'deny', reason: said };
  return { verdict: allowed ? 'allow' : 'noOpinion', reason: said };
}

function isShort(request: RequestInfo): boolean {
  const { verb, path } = request;
  if (request.kind === 'path') return verb.length + path.length < keptCharactersMax;
  const { namespace, group, version, resource, subresource, name } = request;
  const texts = [namespace, verb, group, version, resource, subresource, name, path];
  return texts.reduce((sum, text) => sum + text.length, 0) < keptCharactersMax;
}
