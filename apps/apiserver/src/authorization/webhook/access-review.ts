import {
  type LabelMatcher,
  parseFieldSelector,
  parseLabelSelector,
  type ResourceAttributes,
  SelectorError,
  type SubjectAccessReviewSpec,
} from '@orrery/api';
import type { UserInfo } from '../../authentication/user-info.ts';
import type { RequestInfo, ResourceRequest } from '../../request-info/request-info.ts';

export type AccessReviewVersion = 'v1' | 'v1beta1';

/** What a webhook is asked about a request: the `spec` of a `SubjectAccessReview`, without empty fields. */
export function accessReviewSpec(
  { name, uid, groups, extra }: UserInfo,
  request: RequestInfo,
): SubjectAccessReviewSpec {
  return {
    ...(request.kind === 'resource'
      ? { resourceAttributes: attributesOf(request) }
      : { nonResourceAttributes: withoutEmpty({ path: request.path, verb: request.verb }) }),
    ...withoutEmpty({ user: name }),
    ...(groups.length > 0 && { groups: [...groups] }),
    ...(extra && { extra: Object.fromEntries(Object.entries(extra).map(([key, values]) => [key, [...values]])) }),
    ...(uid && { uid }),
  };
}

/** The whole review, as it is sent. */
export function accessReview(version: AccessReviewVersion, { groups, ...spec }: SubjectAccessReviewSpec): object {
  return {
    kind: 'SubjectAccessReview',
    apiVersion: `authorization.k8s.io/${version}`,
    metadata: {},
    // The older version has another name for the field.
    spec: { ...spec, ...(groups && { [version === 'v1' ? 'groups' : 'group']: groups }) },
    status: { allowed: false },
  };
}

function attributesOf(request: ResourceRequest): ResourceAttributes {
  const { namespace, verb, group, version, resource, subresource, name } = request;
  const fields = requirementsOf(request.fieldSelector, fieldRequirements);
  const labels = requirementsOf(request.labelSelector, labelRequirements);
  return {
    ...withoutEmpty({ namespace, verb, group, version, resource, subresource, name }),
    ...(fields.length > 0 && { fieldSelector: { requirements: fields } }),
    ...(labels.length > 0 && { labelSelector: { requirements: labels } }),
  };
}

interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: string[];
}

/** A selector that cannot be read is for the list itself to refuse: without it the question is a wider one. */
function requirementsOf(selector = '', read: (text: string) => Requirement[]): Requirement[] {
  try {
    return read(selector);
  } catch (error) {
    if (error instanceof SelectorError) return [];
    throw error;
  }
}

function fieldRequirements(selector: string): Requirement[] {
  return parseFieldSelector(selector).requirements.map(({ field, operator, value }) => ({
    key: field,
    operator: operator === '=' ? 'In' : 'NotIn',
    values: [value],
  }));
}

function labelRequirements(selector: string): Requirement[] {
  return parseLabelSelector(selector).requirements.flatMap(({ key, operator, values }) => {
    const name = labelOperators[operator];
    return name === undefined
      ? []
      : [{ key, operator: name, ...(values.length > 0 && { values: [...values].sort() }) }];
  });
}

/** Undefined for comparisons of numbers, which reviews do not know. */
const labelOperators: Readonly<Record<LabelMatcher['requirements'][number]['operator'], string | undefined>> = {
  in: 'In',
  '=': 'In',
  '==': 'In',
  notin: 'NotIn',
  '!=': 'NotIn',
  exists: 'Exists',
  '!': 'DoesNotExist',
  gt: undefined,
  lt: undefined,
};

function withoutEmpty<T extends Readonly<Record<string, string>>>(fields: T): Partial<T> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== '')) as Partial<T>;
}
