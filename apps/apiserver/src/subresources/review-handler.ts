import {
  type AccessReview,
  type ApiObject,
  badRequest,
  invalid,
  labelSelectorMatcher,
  type NonResourceAttributes,
  type ResourceAttributes,
  SelectorError,
  type SubjectAccessReviewSpec,
  type TokenReviewSpec,
  validateAccessReview,
} from '@orrery/api';
import { runTask } from '@orrery/runtime';
import type { RequestAuthenticator } from '../authentication/request/request-authenticator.ts';
import type { UserInfo } from '../authentication/user-info.ts';
import type { Authorizer } from '../authorization/authorizer.ts';
import { type ApiResponse, jsonResponse } from '../http/api-response.ts';
import type { ObjectDecoder } from '../registry/object-decoder.ts';
import { adoptNamespace } from '../registry/object-metadata.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import type { RequestInfo } from '../request-info/request-info.ts';
import { resourceAttributes } from '../request-info/resource-attributes.ts';

/** Questions that are asked by creating an object which is never stored: who am I, may I, whose token is this. */
export class ReviewHandler {
  constructor(
    private readonly authorizer: Authorizer,
    private readonly authenticator: RequestAuthenticator,
    private readonly decoder: ObjectDecoder,
  ) {}

  async handle(context: ResourceContext): Promise<ApiResponse> {
    const { user } = context;
    const object = await runTask(this.decoder.decode(context));
    adoptNamespace(object, context);
    return jsonResponse({ ...object, status: await this.status(object as Review, user) }, 201);
  }

  private status(review: Review, user: UserInfo): unknown {
    switch (review.kind) {
      case 'SelfSubjectReview':
        return { userInfo: userFields(user) };
      case 'SelfSubjectAccessReview':
        return this.access(review, user);
      case 'SubjectAccessReview':
      case 'LocalSubjectAccessReview':
        return this.access(review, subjectOf(review.spec));
      case 'SelfSubjectRulesReview':
        if (!review.spec?.namespace) throw badRequest('no namespace on request');
        return this.rules(user, review.spec.namespace);
      case 'TokenReview':
        return this.tokenStatus(review.spec);
      default:
        return review satisfies never;
    }
  }

  private async access(review: AccessReview, user: UserInfo): Promise<unknown> {
    const findings = validateAccessReview(review);
    if (findings.length > 0) throw invalid({ group: 'authorization.k8s.io', kind: review.kind }, '', findings);
    const { verdict, reason, error } = await this.authorizer.decide(user, askedFor(review.spec));
    return {
      allowed: verdict === 'allow',
      ...(verdict === 'deny' && { denied: true }),
      ...(reason && { reason }),
      ...(error && { evaluationError: error }),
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

  private async tokenStatus({ token = '', audiences = [] }: Partial<TokenReviewSpec> = {}): Promise<unknown> {
    if (token === '') throw badRequest('token is required for TokenReview in authentication');
    const answer = await this.authenticator.review(token, audiences);
    if (answer.user === undefined) return { user: {}, error: answer.error };
    return { authenticated: true, user: userFields(answer.user), audiences: answer.audiences };
  }
}

type Review =
  | AccessReview
  | (ApiObject & { readonly kind: 'SelfSubjectReview' })
  | (ApiObject & { readonly kind: 'SelfSubjectRulesReview'; readonly spec?: { readonly namespace?: string } })
  | (ApiObject & { readonly kind: 'TokenReview'; readonly spec?: TokenReviewSpec });

function userFields({ name, uid, groups, extra }: UserInfo): Record<string, unknown> {
  return { username: name, ...(uid && { uid }), groups, ...(extra && { extra }) };
}

function subjectOf({ user = '', groups = [], uid, extra }: SubjectAccessReviewSpec = {}): UserInfo {
  return { name: user, groups, ...(uid && { uid }), ...(extra && { extra }) };
}

function askedFor(spec: Attributes = {}): RequestInfo {
  const { nonResourceAttributes: path, resourceAttributes: asked = {} } = spec;
  if (path !== undefined) return { kind: 'path', verb: path.verb ?? '', path: path.path ?? '' };
  const { fieldSelector, labelSelector, version, ...attributes } = asked;
  const fields = fieldSelector && fieldSelectorText(fieldSelector);
  const labels = labelSelector && labelSelectorText(labelSelector);
  return resourceAttributes({
    ...attributes,
    version: version || '*',
    ...(fields && { fieldSelector: fields }),
    ...(labels && { labelSelector: labels }),
  });
}

const fieldSigns: ReadonlyMap<string, string> = new Map([
  ['In', '='],
  ['NotIn', '!='],
]);

/** Conditions that cannot be written as a selector are left out: without them the question is a wider one. */
function fieldSelectorText({ rawSelector, requirements = [] }: Selector<'fieldSelector'>): string {
  const conditions = requirements.flatMap(({ key, operator, values = [] }) => {
    const sign = fieldSigns.get(operator);
    return sign === undefined || values.length !== 1 ? [] : [`${key}${sign}${values[0]?.replace(/[\\,=]/g, '\\$&')}`];
  });
  return rawSelector ?? conditions.join(',');
}

function labelSelectorText({ rawSelector, requirements = [] }: Selector<'labelSelector'>): string {
  const conditions = requirements.flatMap((requirement) => {
    try {
      return [labelSelectorMatcher({ matchExpressions: [requirement] }).toString()];
    } catch (error) {
      if (!(error instanceof SelectorError)) throw error;
      return [];
    }
  });
  return rawSelector ?? conditions.join(',');
}

type Selector<Name extends 'fieldSelector' | 'labelSelector'> = NonNullable<ResourceAttributes[Name]>;

interface Attributes {
  readonly resourceAttributes?: ResourceAttributes;
  readonly nonResourceAttributes?: NonResourceAttributes;
}
