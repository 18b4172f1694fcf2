import { inRelease } from '../release/current-release.ts';
import { defaultRelease, type KubernetesRelease } from '../release/kubernetes-release.ts';
import { isRecord } from '../schema/json-object.ts';

/** The same rules, whose functions (also those of subresources) run `inRelease`. */
export function rulesInRelease<Rules extends object>(rules: Rules, release: KubernetesRelease): Rules {
  if (release === defaultRelease) return rules;
  const scoped = (rule: unknown): unknown => {
    if (typeof rule === 'function') return (...args: unknown[]) => inRelease(release, () => rule.apply(rules, args));
    return isRecord(rule) ? rulesInRelease(rule, release) : rule;
  };
  return Object.fromEntries(Object.entries(rules).map(([name, rule]) => [name, scoped(rule)])) as Rules;
}
