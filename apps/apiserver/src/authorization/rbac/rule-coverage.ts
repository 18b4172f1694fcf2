import { coversPath, everything, type PolicyRule } from './policy-rule.ts';

/** What `wanted` allows and `held` does not, as rules of one verb and one resource or path each. */
export function uncoveredRules(held: readonly PolicyRule[], wanted: readonly PolicyRule[]): PolicyRule[] {
  return wanted.flatMap(singleRights).filter((right) => !held.some((rule) => covers(rule, right)));
}

/** How many single permissions `uncoveredRules` has to check: a rule stands for the product of its lists. */
export function permissionCount(rules: readonly PolicyRule[]): number {
  let count = 0;
  for (const { apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [], verbs = [] } of rules) {
    count +=
      verbs.length * (apiGroups.length * resources.length * Math.max(1, resourceNames.length) + nonResourceURLs.length);
  }
  return count;
}

/** Rules for reading: the rights to one resource become one rule with all its verbs. */
export function joinedByResource(rights: readonly PolicyRule[]): PolicyRule[] {
  const joined = new Map<string, PolicyRule & { verbs: string[] }>();
  for (const right of rights) {
    const { verbs, ...what } = right;
    const key = right.nonResourceURLs === undefined ? JSON.stringify(what) : JSON.stringify(right);
    const known = joined.getOrInsertComputed(key, () => ({ ...right, verbs: [] }));
    known.verbs.push(...verbs);
  }
  return [...joined.values()];
}

function singleRights({ apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [], verbs }: PolicyRule) {
  const names = resourceNames.length === 0 ? [undefined] : resourceNames;
  const rights: PolicyRule[] = [];
  if (verbs.length === 0) return rights;
  for (const group of apiGroups) {
    for (const resource of resources) {
      for (const verb of verbs) {
        for (const name of names) {
          const named = name === undefined ? {} : { resourceNames: [name] };
          rights.push({ apiGroups: [group], resources: [resource], ...named, verbs: [verb] });
        }
      }
    }
  }
  for (const path of nonResourceURLs) for (const verb of verbs) rights.push({ nonResourceURLs: [path], verbs: [verb] });
  return rights;
}

function covers(rule: PolicyRule, right: PolicyRule): boolean {
  return (
    hasAll(rule.verbs, right.verbs) &&
    hasAll(rule.apiGroups, right.apiGroups) &&
    (right.resources ?? []).every((resource) => hasResource(rule, resource)) &&
    hasNames(rule, right) &&
    (right.nonResourceURLs ?? []).every((path) => rule.nonResourceURLs?.some((pattern) => coversPath(pattern, path)))
  );
}

function hasAll(held: readonly string[] = [], wanted: readonly string[] = []): boolean {
  return held.includes(everything) || wanted.every((one) => held.includes(one));
}

function hasResource({ resources = [] }: PolicyRule, wanted: string): boolean {
  if (resources.includes(everything) || resources.includes(wanted)) return true;
  const slash = wanted.indexOf('/');
  return slash >= 0 && resources.includes(`*${wanted.slice(slash)}`);
}

function hasNames({ resourceNames = [] }: PolicyRule, right: PolicyRule): boolean {
  if (resourceNames.length === 0) return true;
  return right.resourceNames?.every((name) => resourceNames.includes(name)) ?? false;
}
