import type { Container, Pod } from '@orrery/api';
import { isListed, type PolicyRule } from '../authorization/rbac/policy-rule.ts';

const leaderElection = /(?:^|\s)(--?(?:enable-)?leader-elect(?:ion)?)(?:=true)?(?:\s|$)/;
/** A pod for debugging may borrow an operator's ServiceAccount. */
const idleCommand = /^(?:\S*sh -c )?(?:\/\S*\/)?(?:sleep [\w.]+|tail -f \/dev\/null|sh|bash)$/;

/** `CONTAINER: EVIDENCE` for a pod that looks like an operator. `rules` are those of its ServiceAccount. */
export function operatorEvidence(
  pod: Pod,
  rules: readonly PolicyRule[],
  isBuiltIn: (group: string) => boolean,
): string | undefined {
  // Admission precedes validation.
  const { containers = [] } = pod.spec;
  for (const container of containers) {
    const [, flag] = leaderElection.exec(commandLine(container)) ?? [];
    if (flag !== undefined) return `${container.name}: it has the flag ${flag}`;
  }
  const resource = reconciledResource(rules, isBuiltIn);
  if (resource === undefined) return undefined;
  const active = containers.filter((container) => !idleCommand.test(commandLine(container)));
  const main =
    active.find(({ name }) => name === pod.metadata.annotations?.['kubectl.kubernetes.io/default-container']) ??
    active.find(({ name }) => /manager|operator|controller/.test(name)) ??
    active[0];
  return main && `${main.name}: its ServiceAccount may watch and update ${resource}`;
}

/** A custom resource that may be watched and updated, or a built-in one whose status may. Permissions on every group say nothing of a pod's purpose. */
function reconciledResource(rules: readonly PolicyRule[], isBuiltIn: (group: string) => boolean): string | undefined {
  const watching = rules.filter(({ verbs }) => isListed(verbs, 'watch'));
  const writing = rules.filter(({ verbs }) => isListed(verbs, 'update') || isListed(verbs, 'patch'));
  for (const { apiGroups = [], resources = [] } of writing) {
    for (const group of apiGroups.filter((name) => name !== '*')) {
      const found = (isBuiltIn(group) ? resources.filter((name) => name.endsWith('/status')) : resources)
        .map((name) => name.replace(/\/.*/, ''))
        .find((name) => watching.some((rule) => isListed(rule.apiGroups, group) && isListed(rule.resources, name)));
      if (found !== undefined) return group === '' ? found : `${found}.${group}`;
    }
  }
  return undefined;
}

function commandLine({ command = [], args = [] }: Container): string {
  return [...command, ...args].join(' ');
}
