import type { SubjectAccessReviewSpec } from '@orrery/api';
import { runAtOnce } from '@orrery/api';
import { CelEnvironment, objectType, types, valueOfJson } from '@orrery/cel';
import { compileExpression } from '../../expressions/compilation.ts';
import { MatchConditions } from '../../expressions/match-conditions.ts';

const { string } = types;
const strings = types.list(string);
const requirement = objectType('kubernetes.SelectorRequirement', () => ({
  key: string,
  operator: string,
  values: strings,
}));
const selectorType = (name: string) =>
  objectType(name, () => ({ rawSelector: string, requirements: types.list(requirement) }));

/** The type of `request`: always that of `authorization.k8s.io/v1`. */
const requestType = objectType('kubernetes.SubjectAccessReviewSpec', () => ({
  resourceAttributes: objectType('kubernetes.ResourceAttributes', () => ({
    namespace: string,
    verb: string,
    group: string,
    version: string,
    resource: string,
    subresource: string,
    name: string,
    fieldSelector: selectorType('kubernetes.FieldSelectorAttributes'),
    labelSelector: selectorType('kubernetes.LabelSelectorAttributes'),
  })),
  nonResourceAttributes: objectType('kubernetes.NonResourceAttributes', () => ({ path: string, verb: string })),
  user: string,
  groups: strings,
  extra: types.map(string, strings),
  uid: string,
}));

/** What the match conditions of authorization webhooks may name. */
const environment = CelEnvironment.kubernetes.with({ request: requestType });

/** What is wrong with a condition, in upstream's words; `''` where nothing is. */
export function conditionProblem(expression: string): string {
  return compileExpression(environment, expression, [types.bool]).problem;
}

/** Says which requests a webhook is asked about. */
export class ReviewConditions {
  private readonly conditions: MatchConditions;

  constructor(expressions: readonly string[]) {
    const named = expressions.map((expression, index) => ({ name: String(index), expression }));
    this.conditions = new MatchConditions(named, environment, {
      // Upstream bounds each expression, not their sum.
      costMax: Number.POSITIVE_INFINITY,
      failurePrefix: 'cel evaluation error: ',
    });
  }

  /** Do all hold? Throws `MatchConditionsError`. */
  hold(spec: SubjectAccessReviewSpec): boolean {
    return runAtOnce(this.conditions.match({ request: () => valueOfJson(visible(spec)) }));
  }
}

/** Texts are there also where they are empty. */
function visible(spec: SubjectAccessReviewSpec): object {
  const { resourceAttributes, nonResourceAttributes } = spec;
  return {
    ...{ user: '', uid: '', groups: [], extra: {} },
    ...spec,
    ...(resourceAttributes && {
      resourceAttributes: {
        ...{ namespace: '', verb: '', group: '', version: '', resource: '', subresource: '', name: '' },
        ...resourceAttributes,
      },
    }),
    ...(nonResourceAttributes && { nonResourceAttributes: { path: '', verb: '', ...nonResourceAttributes } }),
  };
}
