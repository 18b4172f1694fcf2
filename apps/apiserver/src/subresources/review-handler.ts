import {
  type AccessReview,
  type ApiObject,
  badRequest,
  inRelease,
  invalid,
  type KubernetesRelease,
  releaseOf,
  type SubjectAccessReviewSpec,
  type TokenReviewSpec,
  validateAccessReview,
} from '@orrery/api';
import { type Clock, formatTime, runTask } from '@orrery/runtime';
import type { RequestAuthenticator } from '../authentication/request/request-authenticator.ts';
import type { UserInfo } from '../authentication/user-info.ts';
import type { Authorizer } from '../authorization/authorizer.ts';
import { type ApiResponse, jsonResponse } from '../http/api-response.ts';
import type { FieldTracker } from '../registry/field-tracker.ts';
import type { ObjectDecoder } from '../registry/object-decoder.ts';
import { adoptNamespace, dropSystemFields } from '../registry/object-metadata.ts';
import { dedupOwnerReferences } from '../registry/owner-references.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { reviewedRequest } from './reviewed-request.ts';

/** Questions that are asked by creating an object which is never stored: who am I, may I, whose token is this. */
export class ReviewHandler {
  constructor(
    private readonly authorizer: Authorizer,
    private readonly authenticator: RequestAuthenticator,
    private readonly decoder: ObjectDecoder,
    private readonly fields: FieldTracker,
    private readonly clock: Clock,
  ) {}

  async handle(context: ResourceContext): Promise<ApiResponse> {
    const object = await runTask(this.decoder.decode(context));
    adoptNamespace(object, context);
    dropSystemFields(object);
    dedupOwnerReferences(object, context.notes, 'asSent');
    await runTask(this.fields.track(context, undefined, object));
    return jsonResponse({ ...object, ...(await this.outcome(object as Review, context)) }, 201);
  }

  /** The fields that the response has in place of the request's. */
  private async outcome(review: Review, { user, info }: ResourceContext): Promise<object> {
    switch (review.kind) {
      case 'SelfSubjectReview':
        return {
          metadata: { creationTimestamp: formatTime(this.clock.now()) },
          status: { userInfo: userFields(user) },
        };
      case 'SelfSubjectAccessReview':
        return { status: await this.access(review, user, releaseOf(info)) };
      case 'SubjectAccessReview':
      case 'LocalSubjectAccessReview':
        return { status: await this.access(review, subjectOf(review.spec), releaseOf(info)) };
      case 'SelfSubjectRulesReview':
        if (!review.spec?.namespace) throw badRequest('no namespace on request');
        return { metadata: {}, spec: {}, status: this.rules(user, review.spec.namespace) };
      case 'TokenReview':
        return { status: { user: {}, ...review.status, ...(await this.tokenStatus(review.spec)) } };
      default:
        return review satisfies never;
    }
  }

  private async access(review: AccessReview, user: UserInfo, release: KubernetesRelease): Promise<unknown> {
    const findings = inRelease(release, () => validateAccessReview(review));
    if (findings.length > 0) throw invalid({ group: 'authorization.k8s.io', kind: '' }, '', findings);
    const { request, problems } = reviewedRequest(review.spec);
    const { verdict, reason, error } = await this.authorizer.decide(user, request);
    const evaluationError = [error, ...problems].filter(Boolean).join('; ');
    return {
      allowed: verdict === 'allow',
      ...(verdict === 'deny' && { denied: true }),
      ...(reason && { reason }),
      ...(evaluationError && { evaluationError }),
    };
  }

  private rules(user: UserInfo, namespace: string): unknown {
    const { rules, problems, isComplete } = this.authorizer.rulesOf(user, namespace);
    return {
      resourceRules: rules.flatMap(({ verbs, apiGroups, resources, resourceNames }) =>
        resources === undefined ? [] : [{ verbs, apiGroups, resources, ...(resourceNames && { resourceNames }) }],
      ),
      nonResourceRules: rules.flatMap(({ verbs, nonResourceURLs }) =>
        nonResourceURLs === undefined ? [] : [{ verbs, nonResourceURLs }],
      ),
      incomplete: !isComplete,
      ...(problems.length > 0 && { evaluationError: problems.join(', ') }),
    };
  }

  private async tokenStatus({ token = '', audiences = [] }: Partial<TokenReviewSpec> = {}): Promise<object> {
    if (token === '') throw badRequest('token is required for TokenReview in authentication');
    const answer = await this.authenticator.review(token, audiences);
    if (answer.user === undefined) return { authenticated: undefined, error: answer.error };
    return { authenticated: true, user: userFields(answer.user), audiences: answer.audiences };
  }
}

type Review =
  | AccessReview
  | (ApiObject & { readonly kind: 'SelfSubjectReview' })
  | (ApiObject & { readonly kind: 'SelfSubjectRulesReview'; readonly spec?: { readonly namespace?: string } })
  | (ApiObject & { readonly kind: 'TokenReview'; readonly spec?: TokenReviewSpec; readonly status?: object });

function userFields({ name, uid, groups, extra }: UserInfo): Record<string, unknown> {
  return { username: name, ...(uid && { uid }), groups, ...(extra && { extra }) };
}

function subjectOf({ user = '', groups = [], uid, extra }: SubjectAccessReviewSpec = {}): UserInfo {
  return { name: user, groups, ...(uid && { uid }), ...(extra && { extra }) };
}
