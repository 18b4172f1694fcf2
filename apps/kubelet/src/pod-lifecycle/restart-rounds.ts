import type { Pod } from '@orrery/api/objects';
import { matchingRule, plannedContainersOf } from './pod-shape.ts';
import type { RuntimePod } from './runtime-pod.ts';

const action = 'RestartAllContainers';

export function mayRestartAll(pod: Pod): boolean {
  return plannedContainersOf(pod).some(({ restartPolicyRules }) =>
    restartPolicyRules?.some((rule) => rule.action === action),
  );
}

/**
 * A rule `RestartAllContainers` ends a round of the pod's life. Each run carries the number of its round, so the runtime alone tells which runs belong
 * to the past, also to a kubelet that was killed halfway.
 */
export function currentRound(pod: Pod, { containers }: RuntimePod): number {
  const rounds = containers.map(({ name, state, exitCode, round = 0 }) => {
    const spec = state === 'exited' && plannedContainersOf(pod).find((container) => container.name === name);
    return spec && matchingRule(spec, exitCode)?.action === action ? round + 1 : round;
  });
  return Math.max(0, ...rounds);
}

/** Marks the runs of earlier rounds. Ephemeral containers take no part. */
export function withPastRounds(pod: Pod, runtime: RuntimePod): RuntimePod {
  const round = currentRound(pod, runtime);
  if (round === 0) return runtime;
  const names = new Set(plannedContainersOf(pod).map(({ name }) => name));
  const containers = runtime.containers.map((run) =>
    names.has(run.name) && (run.round ?? 0) < round ? { ...run, mark: 'pastRound' as const } : run,
  );
  return { ...runtime, containers };
}
