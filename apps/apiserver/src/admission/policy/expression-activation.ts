import { type ApiObject, type Namespace, noPause, runInSlices, type Sliced } from '@orrery/api';
import { type Activation, AuthorizerValue, valueOfJson } from '@orrery/cel';
import { runTask } from '@orrery/runtime';
import type { Authorizer } from '../../authorization/authorizer.ts';
import type { ObjectVersions } from '../../custom-resources/object-versions.ts';
import { reviewedObjects } from '../reviewed-objects.ts';
import { admissionReview } from '../webhook/admission-review.ts';
import type { Invocation } from '../webhook/webhook.ts';
import { AuthorizerAnswers } from './authorizer-answers.ts';

/** What expressions look at besides the request. */
export interface ExpressionContext {
  readonly authorizer: Authorizer;
  readonly versions: Pick<ObjectVersions, 'convert'>;
}

/** Match conditions get no `namespaceObject`, and `request.resource` in the version of the request. */
type Evaluation<T> = (activation: Activation, forConditions: Activation) => Sliced<T>;

/** Evaluates something for one request. */
export type Evaluate = <T>(evaluate: Evaluation<T>) => Promise<T>;

/**
 * Evaluates with the values of `admissionEnvironment`'s variables for one request; the object is the one of now. `evaluate` is called again where it has
 * asked the authorizer something that could not be answered at once.
 */
export async function evaluateFor<T>(
  invocation: Invocation,
  namespace: Namespace | undefined,
  { authorizer, versions }: ExpressionContext,
  params: ApiObject | undefined,
  evaluate: Evaluation<T>,
): Promise<T> {
  const { attributes } = invocation;
  const { object, old } = await reviewedObjects(invocation, versions);
  const answers = new AuthorizerAnswers(attributes.user, authorizer);
  const asking = new AuthorizerValue(answers.ask);
  const { requested, subresource, namespace: inNamespace, name } = attributes;
  const { group, resource } = requested;
  const activation: Activation = {
    object: valueOfJson(object),
    oldObject: valueOfJson(old),
    request: () => valueOfJson(requestOf(invocation)),
    namespaceObject: () => valueOfJson(namespace && visibleNamespace(namespace)),
    params: valueOfJson(params),
    authorizer: asking,
    'authorizer.requestResource': () => asking.resource({ group, resource, subresource, namespace: inNamespace, name }),
  };
  const forConditions = {
    ...activation,
    namespaceObject: null,
    request: () => valueOfJson(requestOf({ ...invocation, row: requested })),
  };
  for (;;) {
    try {
      const value = await runTask(runInSlices(evaluate(activation, forConditions), attributes.yieldIfBusy ?? noPause));
      if (!(await answers.settle())) return value;
    } catch (error) {
      if (!(await answers.settle())) throw error;
    }
  }
}

/** The request as webhooks get it, without the objects, which are variables of their own. */
function requestOf(invocation: Invocation): object {
  const review = admissionReview('v1', '', invocation, { object: undefined, old: undefined });
  return (review as { request: object }).request;
}

function visibleNamespace({ metadata, spec, status }: Namespace): object {
  const { managedFields: _fields, ownerReferences: _owners, selfLink: _link, ...visible } = metadata;
  return { metadata: visible, spec, status };
}
