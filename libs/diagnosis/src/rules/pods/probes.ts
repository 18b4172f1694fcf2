import type { coreV1 } from '@orrery/api/objects';
import { podFault } from '../../engine/faults.ts';
import { type Finding, note, problem, progressing } from '../../engine/rule.ts';
import { eventEvidence } from '../../engine/status.ts';
import { listText, oneLine } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { graceMs } from '../relations/grace-period.ts';
import { durationMsOf, endMsOf, explainsRun, type Run } from './container-run.ts';
import { containerEvent, containerFields, logsOf, type PodContainer } from './pod-container.ts';
import { scriptedCause, scriptedValue } from './scripted-cause.ts';

const titles = { startup: 'Startup', liveness: 'Liveness', readiness: 'Readiness' } as const;
type ProbeKind = keyof typeof titles;
const fatalKinds = ['startup', 'liveness'] as const;

/** The failing probe for which the kubelet ended this run of a container. */
export function fatalProbe(view: ClusterView, container: PodContainer, run: Run): Finding | undefined {
  const kind =
    reportedKill(view, container, run) ?? fatalKinds.find((one) => failedUntilStopped(view, container, run, one));
  if (!kind) return undefined;
  const finding = probeFailure(view, container, kind);
  const cause = scriptedCause(view, container, 'live', 'false') ?? finding.cause;
  return { ...finding, text: `${container.title} was killed for failing its ${finding.text}`, cause };
}

/** Of a container that runs and is not ready. */
export function unreadiness(view: ClusterView, container: PodContainer): Finding {
  const { spec, status, title } = container;
  const never = scriptedCause(view, container, 'readiness-after', 'never');
  if (never) return problem('NotReady', 'is not ready', { cause: never, logs: logsOf(container) });
  const kind = spec.startupProbe && !status.started ? 'startup' : 'readiness';
  const probe = spec[`${kind}Probe`];
  const upMs = view.ageMs(status.state?.running?.startedAt);
  const hasFailed = containerEvent(view, container, `${titles[kind]} probe `) !== undefined;
  const delay = hasFailed ? undefined : scriptedCause(view, container, 'readiness-after');
  const isNeverReady = scriptedValue(container, 'readiness-after') === 'never';
  if (!probe || delay) {
    const finding = !isNeverReady && (delay || upMs < 2 * graceMs.warmUp) ? progressing : problem;
    return finding('NotReady', `waits for ${title} to become ready`, { cause: delay, isSymptom: true });
  }
  const failure = probeFailure(view, container, kind);
  const startupMs = kind === 'readiness' && spec.startupProbe && !hasFailed ? allowanceMs(spec.startupProbe) : 0;
  if (
    isNeverReady ||
    failure.cause ||
    hasUnknownPortName(container, probe) ||
    upMs > startupMs + allowanceMs(probe) + graceMs.warmUp
  ) {
    return { ...failure, text: `is not ready: ${title} fails its ${failure.text}` };
  }
  return progressing('Starting', `waits for ${title} to pass its ${failure.text}`, { evidence: failure.evidence });
}

/** A simulated container responds on every port, so only a real one would fail such a probe. */
export function undeclaredPortNotes(container: PodContainer): Finding[] {
  return (['startup', 'liveness', 'readiness'] as const).flatMap((kind) => {
    const probe = container.spec[`${kind}Probe`];
    const hint = probe && portHint(container, probe);
    return hint
      ? note('UndeclaredProbePort', `has a ${kind} probe on port ${portOf(probe)}, but ${container.title} ${hint}`)
      : [];
  });
}

function reportedKill(view: ClusterView, container: PodContainer, run: Run): ProbeKind | undefined {
  const event = containerEvent(view, container, `${container.spec.name} failed `);
  const kind = fatalKinds.find((one) => event?.message.includes(`failed ${one} probe`));
  const probe = kind && container.spec[`${kind}Probe`];
  if (!event || !probe) return undefined;
  const earliestMs = allowanceMs(probe) - ((probe.periodSeconds ?? 10) + 1) * 1_000;
  return explainsRun(event, run) && durationMsOf(run) >= earliestMs ? kind : undefined;
}

/** For a dump that has only Warning Events, and so not the one about the kill. */
function failedUntilStopped(view: ClusterView, container: PodContainer, run: Run, kind: ProbeKind): boolean {
  const probe = container.spec[`${kind}Probe`];
  const event = containerEvent(view, container, `${titles[kind]} probe failed`);
  if (!probe || !event || event.count < (probe.failureThreshold ?? 3) || ![137, 143].includes(run.exitCode))
    return false;
  const graceSeconds = probe.terminationGracePeriodSeconds ?? container.pod.spec.terminationGracePeriodSeconds ?? 30;
  const hasHadTime = durationMsOf(run) >= allowanceMs(probe) - (probe.periodSeconds ?? 10) * 1_000;
  const beforeEndMs = endMsOf(run) - event.timeMs;
  return hasHadTime && beforeEndMs >= 0 && beforeEndMs <= (graceSeconds + 2) * 1_000;
}

/** Its text names the probe and its result: `liveness probe (GET :80/healthz): connection refused`. */
function probeFailure(view: ClusterView, container: PodContainer, kind: ProbeKind): Finding {
  const probe = container.spec[`${kind}Probe`] ?? {};
  const event = containerEvent(view, container, `${titles[kind]} probe `);
  const output =
    event?.message
      .replace(/^[^:]*:/, '')
      .replace(/^ Get "[^"]*":/, '')
      .trim() ?? '';
  const hint = (output.includes('refused') || hasUnknownPortName(container, probe)) && portHint(container, probe);
  const timeout = /deadline exceeded|timed out|timeout/i.test(output) ? `, timeout ${probe.timeoutSeconds ?? 1}s` : '';
  const text = `${kind} probe (${actionText(probe)}${timeout})${output && `: ${oneLine(output, 200)}`}${hint ? `; the container ${hint}` : ''}`;
  return problem(`${titles[kind]}ProbeFailed`, text, {
    cause:
      scriptedCause(view, container, 'ready', 'false') ??
      podFault(view, container.pod, /^(freeze|pause)\b/, view.nowMs),
    fields: containerFields(container, `${kind}Probe`, 'ports', 'image', 'command', 'args', 'env'),
    evidence: eventEvidence(event),
    logs: logsOf(container),
  });
}

/** The time after which a probe that never succeeds has failed. */
function allowanceMs({ initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 }: coreV1.Probe): number {
  return (initialDelaySeconds + periodSeconds * failureThreshold) * 1_000;
}

function actionText(probe: coreV1.Probe): string {
  if (probe.exec) return `exec ${oneLine(probe.exec.command?.join(' ') ?? '', 60)}`;
  const action = probe.httpGet ? `GET ${probe.httpGet.path ?? '/'}` : probe.grpc ? 'gRPC' : 'TCP';
  return `${action} on port ${portOf(probe)}`;
}

function portOf({ httpGet, tcpSocket, grpc }: coreV1.Probe): string | number | undefined {
  return (httpGet ?? tcpSocket ?? grpc)?.port;
}

function hasUnknownPortName({ spec }: PodContainer, probe: coreV1.Probe): boolean {
  const port = portOf(probe);
  return typeof port === 'string' && !/^\d+$/.test(port) && !spec.ports?.some(({ name }) => name === port);
}

function portHint(container: PodContainer, probe: coreV1.Probe): string | undefined {
  const port = portOf(probe);
  if (hasUnknownPortName(container, probe)) return `has no port named ${port}`;
  const declared = container.spec.ports?.map(({ containerPort }) => containerPort) ?? [];
  if (typeof port !== 'number' || declared.length === 0 || declared.includes(port)) return undefined;
  return `declares only port ${listText(declared.map(String))}`;
}
