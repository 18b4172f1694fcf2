import type { Container, OwnerReference, Pod } from '../generated/kinds.ts';
import { Quantity } from '../quantity/quantity.ts';
import { labelSelectorMatcher } from '../selectors/label-selector.ts';
import { isSidecar } from '../status/pod-predicates.ts';
import type { SimulatedPodMatch, SimulatedPodRule, SimulatedPodRuleSpec } from './simulated-pod-rule.ts';
import type { AppliedRules } from './simulation-annotations.ts';
import { matchesWildcard } from './wildcard.ts';

type Values = Record<string, unknown>;
type Owner = Pick<OwnerReference, 'kind' | 'name'>;

/** Whether a rule selects a pod, leaving its owners aside. */
export function selectsPod({ namespace, name, labelSelector }: SimulatedPodMatch, { metadata }: Pod): boolean {
  return (
    fits(namespace, metadata.namespace ?? '') &&
    fits(name, metadata.name || metadata.generateName || '') &&
    (labelSelector === undefined || labelSelectorMatcher(labelSelector).matches(metadata.labels))
  );
}

/** What rules say of a pod's containers; `undefined` where none selects one. A later rule overrides the fields that it sets. */
export function appliedRules(
  rules: readonly SimulatedPodRule[],
  pod: Pod,
  owners: readonly Owner[],
): AppliedRules | undefined {
  const names: string[] = [];
  const containers = new Map<string, Values>();
  for (const { metadata, spec } of rules) {
    const { owner } = spec.match;
    const isOwned = !owner || owners.some(({ kind, name }) => fits(owner.kind, kind) && fits(owner.name, name));
    if (!isOwned || !selectsPod(spec.match, pod)) continue;
    const effects = effectsOn(pod, spec);
    if (effects.length > 0) names.push(metadata.name);
    for (const [{ name }, effect] of effects) containers.set(name, merged(containers.get(name) ?? {}, effect));
  }
  return names.length === 0 ? undefined : { names, containers: Object.fromEntries(containers) };
}

/** What a rule allows or requires also covers the init containers that the rule does not name. */
function effectsOn(pod: Pod, spec: SimulatedPodRuleSpec): (readonly [Container, SimulatedPodRuleSpec])[] {
  const { match, allowSimulated, requireProgram } = spec;
  const exempted =
    (allowSimulated ?? requireProgram) === undefined ? [] : selectedContainers({ container: '*', ...match }, pod);
  return [
    ...exempted.map((container) => [container, { match, allowSimulated, requireProgram }] as const),
    ...selectedContainers(match, pod).map((container) => [container, spec] as const),
  ];
}

function selectedContainers({ container, image }: SimulatedPodMatch, { spec }: Pod): Container[] {
  const inits = (spec.initContainers ?? []).filter((init) => container !== undefined || isSidecar(init));
  return [...inits, ...(spec.containers ?? [])].filter(
    (one) => fits(container, one.name) && spellingsOf(one.image ?? '').some((spelling) => fits(image, spelling)),
  );
}

/** `docker.io/library/postgres:17` is also `library/postgres` and `postgres:17`. */
function spellingsOf(image: string): string[] {
  const [tagged = ''] = image.split('@');
  const repository = tagged.replace(/:[^/:]*$/, '');
  const hasRegistry = /^(localhost|[^/]*[.:][^/]*)\//.test(image);
  const registry = hasRegistry ? '' : image.includes('/') ? 'docker.io/' : 'docker.io/library/';
  return [image, tagged, repository].flatMap((name) => {
    const segments = `${registry}${name}`.split('/');
    return segments.map((_, index) => segments.slice(index).join('/'));
  });
}

function fits(pattern: string | undefined, text: string): boolean {
  return pattern === undefined || matchesWildcard(pattern, text);
}

/** Under the keys of the annotations, which `readContainerScript` reads. */
function merged(earlier: Values, spec: SimulatedPodRuleSpec): Values {
  const { ready, usage = {} } = spec;
  const bytes = (amount: string | number | undefined) =>
    amount === undefined ? undefined : Math.ceil(Quantity.parse(amount).toNumber());
  const texts = Object.entries({
    'start-after': spec.startDelay,
    'start-error': spec.startError,
    'readiness-after': ready === false ? 'never' : (spec.readyAfter ?? (ready && '0s')),
    live: spec.live,
    waiting: JSON.stringify(spec.waiting),
    'probe-failures': JSON.stringify(spec.probeFailures),
    'allow-simulated': spec.allowSimulated,
    'require-program': spec.requireProgram,
    'exit-code': spec.oomKilled ? 137 : spec.exitCode,
    'exit-after': spec.exitAfter,
    'oom-killed': spec.oomKilled,
    crashes: spec.crashes,
    'stop-after': spec.stopDelay,
    log: spec.logs?.length ? spec.logs.join('\n') : undefined,
    'log-every': spec.logEvery,
    cpu: usage.cpu === undefined ? undefined : `${Quantity.parse(usage.cpu).milliValue()}m`,
    'memory-bytes': bytes(usage.memory),
    'disk-bytes': bytes(usage.ephemeralStorage),
  }).flatMap(([key, value]) => (value === undefined ? [] : [[key, String(value)]]));
  const lists = (['exec', 'http'] as const).flatMap((key) =>
    spec[key] ? [[key, [...spec[key], ...((earlier[key] as unknown[] | undefined) ?? [])]]] : [],
  );
  return { ...earlier, ...Object.fromEntries([...texts, ...lists]) };
}
