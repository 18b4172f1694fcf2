import { podFault } from '../../engine/faults.ts';
import { type Finding, problem } from '../../engine/rule.ts';
import type { Evidence } from '../../model/diagnosis.ts';
import { ageText, counted, oneLine } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { durationMsOf, endMsOf, explainsRun, isLostRun, type Run } from './container-run.ts';
import { postStartFailure, runtimeFailure } from './container-start.ts';
import { awaitsSetup, containerEvent, containerFields, lastRunLogsOf, type PodContainer } from './pod-container.ts';
import { fatalProbe } from './probes.ts';
import { restoredContainer } from './restored-container.ts';
import { scriptedCause } from './scripted-cause.ts';

/** The kubelet forgets a container's failures after this time, and so do we. */
export const recoveryMs = 600_000;
const recoveryMsMin = 60_000;

const exitCodeMeanings: Readonly<Record<number, string>> = {
  126: 'command not executable',
  127: 'command not found',
  132: 'SIGILL',
  134: 'SIGABRT',
  137: 'SIGKILL',
  139: 'SIGSEGV',
  143: 'SIGTERM',
};

/** What a container last died of. The finding is healthy if it has recovered. */
export function containerExit(view: ClusterView, container: PodContainer): Finding | undefined {
  const { state, lastState, restartCount = 0 } = container.status;
  const run = state?.terminated ?? lastState?.terminated;
  if (!run || (awaitsSetup(container) && container.pod.status.phase !== 'Failed')) return undefined;
  const isFinished = run.exitCode === 0 && !restartsAfterSuccess(container);
  if (isFinished || wasReplaced(view, container, run)) return undefined;
  const restored = restoredContainer(view, container, run);
  if (restored) return restored;
  if (!state?.running) {
    if (run.reason === 'StartError' || run.reason === 'ContainerCannotRun')
      return runtimeFailure(view, container, run.message ?? '');
    const hook = containerEvent(view, container, 'FailedPostStartHook');
    if (hook && explainsRun(hook, run)) return postStartFailure(view, container);
  }

  const death = deathOf(view, container, run);
  const summary = `${container.title}: exit code ${run.exitCode}, reason ${run.reason ?? 'unknown'}, ${counted(restartCount, 'restart')}`;
  const evidence: Evidence[] = [{ source: 'status', text: summary }, ...(death.evidence ?? [])];
  const finding = { ...death, evidence, logs: run.reason === 'NotRun' ? undefined : lastRunLogsOf(container) };
  const restarts = `has restarted ${restartCount === 1 ? 'once' : `${restartCount} times`}`;
  if (state?.running && hasRecovered(view, container, run, death)) {
    const when = run.finishedAt ? `${ageText(view.ageMs(run.finishedAt))} ago, ` : '';
    return { ...finding, health: 'healthy', text: `is running, and ${restarts}: ${when}${death.text}` };
  }
  const backOff = state?.waiting?.reason === 'CrashLoopBackOff' ? ' (CrashLoopBackOff)' : '';
  return { ...finding, text: `${restartCount > 0 ? restarts : 'has failed'}${backOff}: ${death.text}` };
}

/** Its text is a whole clause about the container. */
export function deathOf(view: ClusterView, container: PodContainer, run: Run): Finding {
  const { pod, title } = container;
  const { exitCode, reason, message } = run;
  const endMs = endMsOf(run);
  if (reason === 'OOMKilled') return outOfMemory(view, container, endMs);
  if (reason === 'NotRun') return problem('NotRun', `${title} did not run: ${message}`);
  if (isLostRun(run)) {
    return problem('ContainerLost', `the runtime lost ${title}, as it does when a node restarts`);
  }
  const fault = exitCode === 137 ? podFault(view, pod, /^(kill|crash-loop)\b/, endMs) : undefined;
  const probe = fault ? undefined : fatalProbe(view, container, run);
  if (probe) return probe;
  const cause =
    fault ??
    scriptedCause(view, container, 'exit-code', String(exitCode)) ??
    (exitCode === 1 ? scriptedCause(view, container, 'crashes') : undefined) ??
    (exitCode === 0 ? scriptedCause(view, container, 'exit-after') : undefined);
  const details = { cause, fields: containerFields(container, 'command', 'args', 'image', 'env', 'envFrom') };
  if (exitCode === 0) {
    return problem(
      'Completed',
      `${title} exited with code 0${cause ? '' : ', but restartPolicy Always needs a command that keeps running'}`,
      details,
    );
  }
  const remarks = [exitCodeMeanings[exitCode], message && oneLine(message, 240)].filter(Boolean).join(': ');
  return problem('Crashed', `${title} exited with code ${exitCode}${remarks && ` (${remarks})`}`, details);
}

function outOfMemory(view: ClusterView, container: PodContainer, endMs: number): Finding {
  const { pod, spec, title } = container;
  const limit = spec.resources?.limits?.memory ?? pod.spec.resources?.limits?.memory;
  const cause =
    scriptedCause(view, container, 'oom-killed', 'true') ??
    podFault(view, pod, /^memory\b/, endMs) ??
    scriptedCause(view, container, 'memory-bytes');
  const text = `${title} was OOMKilled (${limit ? `memory limit ${limit}` : 'no memory limit'})`;
  return problem('OOMKilled', text, { cause, fields: containerFields(container, 'resources', 'image') });
}

function restartsAfterSuccess({ pod, spec, role }: PodContainer): boolean {
  if (role === 'init container' || pod.status.phase === 'Failed') return false;
  return (spec.restartPolicy ?? pod.spec.restartPolicy ?? 'Always') === 'Always';
}

/** The kubelet stopped it to apply a new image or size. */
function wasReplaced(view: ClusterView, container: PodContainer, run: Run): boolean {
  if (container.status.state?.waiting?.reason === 'CrashLoopBackOff') return false;
  const event =
    containerEvent(view, container, 'definition changed') ?? containerEvent(view, container, 'resize requires restart');
  return event !== undefined && event.timeMs > view.nowMs - view.ageMs(run.startedAt);
}

/** A container in a crash loop is running and ready part of the time: it has recovered once it has clearly outlived its last run. */
function hasRecovered(view: ClusterView, container: PodContainer, run: Run, { reason }: Finding): boolean {
  const { status } = container;
  const upMs = view.ageMs(status.state?.running?.startedAt);
  if (upMs >= recoveryMs || reason === 'ContainerLost') return true;
  if (reason === 'OOMKilled') return false;
  // Docker reports 255 for every container after a reboot.
  const backOffMs = containerEvent(view, container, 'Back-off restarting')?.timeMs ?? 0;
  if (run.exitCode === 255 && status.ready && view.nowMs - backOffMs > recoveryMs) return true;
  const isIsolated =
    durationMsOf(run) > recoveryMs || (status.restartCount === 1 && status.ready && !reason.endsWith('ProbeFailed'));
  return isIsolated || upMs > Math.max(recoveryMsMin, 2 * durationMsOf(run));
}
