import { parseKubernetesVersion } from '@orrery/api/basics';
import { faultSpellings } from '@orrery/chaos';
import { checkOptionNames } from '@orrery/controller';
import { checkOptions, type OptionRule, type OptionRules, rule } from '@orrery/runtime';
import type { ClusterSimulation } from '../cluster-model/cluster-simulation.ts';
import { builtInActions } from '../cluster-steps/generate-plan.ts';

const stepsMax = 10_000;

const namedFunctions = rule.record('an object of named functions', rule.function);

/** In plain JavaScript a wrong option would otherwise look like a run that passes. */
export function checkSimulation(options: ClusterSimulation): void {
  const builtIn = [...new Set([...Object.keys(builtInActions), ...faultSpellings('simulator')])];
  const own = Object.keys(options?.actions ?? {});
  const rules: OptionRules<ClusterSimulation> = {
    seed: rule.integer(0),
    seeds: rule.integer(1),
    version: rule.string,
    steps: rule.integer(1, stepsMax),
    plan: rule.array(stepRule([...own, ...builtIn])),
    controllers: rule.array(rule.that('a reconciler or an operator', (one) => Object(one) === one)),
    actions: namedFunctions,
    invariants: namedFunctions,
    eventually: namedFunctions,
    without: rule.array(rule.oneOf(builtIn)),
    patience: rule.duration(20_000),
    shrinkRuns: rule.integer(0),
  };
  // An unknown name is a `DeclarationError`, and a wrong value a `TypeError`.
  checkOptionNames('simulateCluster', Object(options), Object.keys(rules));
  checkOptions('simulateCluster', options, rules);
  if (options.version !== undefined) parseKubernetesVersion(options.version);
  // Generated plans have only ids, so a user's action may have a fault's other names.
  const taken = own.find((name) => Object.hasOwn(builtInActions, name));
  if (taken !== undefined)
    throw new TypeError(`simulateCluster: "${taken}" is a built-in action; give yours another name`);
}

function stepRule(actions: readonly string[]): OptionRule {
  const fields = Object.entries({ action: rule.oneOf(actions), at: rule.integer(0), seed: rule.integer(0) });
  return (step, path) => fields.flatMap(([name, check]) => check(Object(step)[name], `${path}.${name}`));
}
