import {
  labelSelectorMatcher,
  parseFieldSelector,
  parseLabelSelector,
  type ResourceAttributes,
  SelectorError,
  type SubjectAccessReviewSpec,
} from '@orrery/api';
import type { RequestInfo } from '../request-info/request-info.ts';
import { resourceAttributes } from '../request-info/resource-attributes.ts';

type Selector = NonNullable<ResourceAttributes['labelSelector']>;
type Requirement = NonNullable<Selector['requirements']>[number];

const fieldSigns: ReadonlyMap<string, string> = new Map([
  ['In', '='],
  ['NotIn', '!='],
]);

/** Each function throws `SelectorError`, or gives `undefined`, for what is no selector. */
const selectorForms = {
  fieldSelector: {
    parse: parseFieldSelector,
    textOf({ key, operator, values = [] }: Requirement): string | undefined {
      const sign = fieldSigns.get(operator);
      return sign && values.length === 1 ? `${key}${sign}${values[0]?.replace(/[\\,=]/g, '\\$&')}` : undefined;
    },
  },
  labelSelector: {
    parse: parseLabelSelector,
    textOf: (requirement: Requirement) => labelSelectorMatcher({ matchExpressions: [requirement] }).toString(),
  },
};

/** The request that an access review asks about. Unusable parts of selectors are left out and reported: without them the question is a wider one. */
export function reviewedRequest(spec: SubjectAccessReviewSpec = {}): { request: RequestInfo; problems: string[] } {
  const { nonResourceAttributes: path, resourceAttributes: asked = {} } = spec;
  if (path) return { request: { kind: 'path', verb: path.verb ?? '', path: path.path ?? '' }, problems: [] };
  const { fieldSelector, labelSelector, version, ...attributes } = asked;
  const [fields, labels] = [readSelector('fieldSelector', fieldSelector), readSelector('labelSelector', labelSelector)];
  const request = resourceAttributes({
    ...attributes,
    version: version || '*',
    ...(fields.text && { fieldSelector: fields.text }),
    ...(labels.text && { labelSelector: labels.text }),
  });
  return { request, problems: [fields, labels].flatMap(({ problem }) => problem ?? []) };
}

function readSelector(
  name: keyof typeof selectorForms,
  { rawSelector, requirements = [] }: Selector = {},
): { text: string; problem?: string } {
  const { parse, textOf } = selectorForms[name];
  const parts = rawSelector
    ? [unlessMalformed(() => parse(rawSelector) && rawSelector)]
    : requirements.map((requirement) => unlessMalformed(() => textOf(requirement)));
  const text = parts.filter(Boolean).join(',');
  if (!parts.includes(undefined)) return { text };
  return { text, problem: `spec.resourceAttributes.${name} ${text && 'partially '}ignored due to parse error` };
}

function unlessMalformed(read: () => string | undefined): string | undefined {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof SelectorError)) throw error;
    return undefined;
  }
}
