import type { ClusterRole } from '@orrery/api';
import type { RequestInfo } from '../../request-info/request-info.ts';

/** One rule of a Role or ClusterRole. */
export type PolicyRule = NonNullable<ClusterRole['rules']>[number];

export const everything = '*';

/** Does the rule, by itself, allow the request? */
export function ruleAllows(rule: PolicyRule, request: RequestInfo): boolean {
  if (!isListed(rule.verbs, request.verb)) return false;
  if (request.kind === 'path') return (rule.nonResourceURLs ?? []).some((pattern) => coversPath(pattern, request.path));
  const { group, resource, subresource, name } = request;
  return isListed(rule.apiGroups, group) && hasResource(rule, resource, subresource) && hasName(rule, name);
}

/** A pattern may end in `*`, which stands for the rest of the path. */
export function coversPath(pattern: string, path: string): boolean {
  if (pattern === path) return true;
  return pattern.endsWith(everything) && path.startsWith(pattern.replace(/\*+$/, ''));
}

/** By its name, or by `*`. */
export function isListed(allowed: readonly string[] | undefined, asked: string): boolean {
  return allowed?.some((one) => one === everything || one === asked) ?? false;
}

// `pods` does not include `pods/log`; `*` includes all, and `*/scale` that subresource of every resource.
function hasResource({ resources }: PolicyRule, resource: string, subresource: string): boolean {
  if (subresource === '') return isListed(resources, resource);
  return isListed(resources, `${resource}/${subresource}`) || (resources?.includes(`*/${subresource}`) ?? false);
}

function hasName({ resourceNames = [] }: PolicyRule, name: string): boolean {
  return resourceNames.length === 0 || resourceNames.includes(name);
}
