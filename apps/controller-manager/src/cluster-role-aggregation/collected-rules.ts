import { type ClusterRole, labelSelectorMatcher, semanticEqual } from '@orrery/api/objects';

type PolicyRules = NonNullable<ClusterRole['rules']>;

/**
 * The rules of all roles that `role` selects, each once; `undefined` where it selects none by labels. A selected role that collects too counts with what it
 * is going to have: `admin` is written once, not again after `edit` and after `view`.
 */
export function collectedRules(role: ClusterRole, roles: readonly ClusterRole[]): PolicyRules | undefined {
  if (role.aggregationRule === undefined) return undefined;
  const byName = roles.toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  const collected: PolicyRules = [];
  const visited = new Set<string>();
  const visit = ({ metadata, aggregationRule, rules }: ClusterRole): void => {
    if (visited.has(metadata.name)) return;
    visited.add(metadata.name);
    if (aggregationRule === undefined) {
      for (const rule of rules ?? []) if (!collected.some((known) => semanticEqual(known, rule))) collected.push(rule);
      return;
    }
    for (const selector of aggregationRule.clusterRoleSelectors ?? []) {
      const matcher = labelSelectorMatcher(selector);
      for (const other of byName) if (matcher.matches(other.metadata.labels ?? {})) visit(other);
    }
  };
  visit(role);
  return collected;
}
