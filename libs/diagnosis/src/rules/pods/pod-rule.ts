import { isServicePod, Pod, serviceInstanceAnnotation } from '@orrery/api/objects';
import { disabledService } from '../../engine/faults.ts';
import { type Finding, healthy, note, problem, progressing, ruleFor, unknown } from '../../engine/rule.ts';
import { conditionEvidence, conditionOf, lastEvent } from '../../engine/status.ts';
import { listText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { lostNode } from '../nodes/node-rule.ts';
import { graceMs } from '../relations/grace-period.ts';
import { unscheduledPod } from '../scheduling/unscheduled-pod.ts';
import { containerExit } from './container-exit.ts';
import { startFailure } from './container-start.ts';
import { imageFailure } from './image-pull.ts';
import { awaitsSetup, containersOf, type PodContainer } from './pod-container.ts';
import { failedPod, terminatingPod } from './pod-end.ts';
import { podSetup } from './pod-setup.ts';
import { undeclaredPortNotes, unreadiness } from './probes.ts';
import { runningInit } from './running-init.ts';

/** These never exit by themselves. */
const proxyNames = /^(istio-proxy|linkerd-proxy|cloud-?sql-proxy|envoy|vault-agent)$/;

const finds = {
  problems: [
    'no node that fits its resources, tolerations, affinity, topology spread, host ports or volumes',
    'scheduling gates',
    'an unknown or stopped scheduler',
    'failed image pulls',
    'a missing ConfigMap, Secret or key',
    'sandbox and mount errors',
    'an init container that does not finish',
    'failed hooks and probes',
    'crashes and OOM kills',
    'readiness gates',
    'a proxy that keeps it from completing',
    'an infeasible resize',
    'eviction',
    'a lost node',
    'a termination that does not finish',
  ],
  notes: ['a probe on an undeclared port', 'a program that was only simulated'],
};

export const podRule = ruleFor(Pod, finds, (pod, view) => {
  if (isServicePod(pod)) return servicePod(view, pod);
  if (pod.metadata.deletionTimestamp) return terminatingPod(view, pod);
  if (pod.status?.phase === 'Failed') return failedPod(view, pod);
  if (pod.status?.phase === 'Succeeded') return [healthy('Completed', 'has completed'), ...notRunNotes(view, pod)];
  if (!pod.spec.nodeName) return unscheduledPod(view, pod);
  const isReady = conditionOf(pod, 'Ready')?.status === 'True';
  const lost = isReady
    ? undefined
    : lostNode(view, pod, pod.status?.phase === 'Running' ? 'is not ready' : 'cannot start');
  if (lost) return lost;

  const containers = containersOf(pod);
  const isFinishing =
    pod.spec.restartPolicy !== 'Always' &&
    containers.every(({ role, status }) => role !== 'container' || status.state?.terminated);
  const failures = containers
    .filter(({ role }) => role !== 'sidecar' || !isFinishing)
    .flatMap((one) => imageFailure(view, one) ?? startFailure(view, one) ?? containerExit(view, one) ?? []);
  if (failures.some(({ health }) => health !== 'healthy')) return failures;
  if (!isReady) return [...unreadyPod(view, pod, containers), ...failures.map((one) => ({ ...one, isNote: true }))];
  const notes = [...containers.flatMap(undeclaredPortNotes), ...notRunNotes(view, pod)];
  return [...failures, pendingResize(pod) ?? healthy('Ready', 'is running and ready'), ...notes];
});

/** Of a pod in which no container has failed. */
function unreadyPod(view: ClusterView, pod: Pod, containers: readonly PodContainer[]): Finding[] {
  const running = containers.filter(({ status }) => status.state?.running);
  const init = running.find(({ role }) => role === 'init container');
  if (init) return [runningInit(view, init)];
  const unready = running.filter(({ status }) => !status.ready);
  if (unready.length > 0) return unready.map((container) => unreadiness(view, container));
  if (containers.some((one) => awaitsSetup(one) || one.status.state?.waiting)) return [podSetup(view, pod)];

  const ready = conditionOf(pod, 'Ready');
  const finding = view.ageMs(ready?.lastTransitionTime) > graceMs.operation ? problem : progressing;
  const finished = containers.find(({ role, status }) => role === 'container' && status.state?.terminated);
  if (finished)
    return [
      unfinishedPod(
        view,
        finished,
        running.filter(({ role }) => role === 'container'),
      ),
    ];
  const gate = pod.spec.readinessGates?.find(({ conditionType }) => conditionOf(pod, conditionType)?.status !== 'True');
  if (!gate)
    return [
      finding('NotReady', 'is not ready, although its containers are', {
        isSymptom: true,
        evidence: conditionEvidence(ready),
      }),
    ];
  const condition = conditionOf(pod, gate.conditionType);
  const state = condition
    ? `is ${condition.status}${condition.message ? `: ${condition.message}` : ''}`
    : 'no controller has set';
  return [
    finding('ReadinessGate', `waits for its readiness gate ${gate.conditionType}, which ${state}`, {
      fields: ['spec.readinessGates'],
    }),
  ];
}

function unfinishedPod(view: ClusterView, finished: PodContainer, running: readonly PodContainer[]): Finding {
  const names = running.map(({ spec }) => spec.name);
  if (names.length === 0) return progressing('Completing', 'is completing');
  const isStuck =
    names.every((name) => proxyNames.test(name)) &&
    view.ageMs(finished.status.state?.terminated?.finishedAt) > graceMs.operation;
  return (isStuck ? problem : progressing)(
    'ContainerStillRunning',
    `has not completed: ${finished.title} has finished, but container ${listText(names)} keeps running`,
  );
}

function pendingResize(pod: Pod): Finding | undefined {
  const { status, reason, message } = conditionOf(pod, 'PodResizePending') ?? {};
  if (status !== 'True') return undefined;
  return (reason === 'Infeasible' ? problem : progressing)(
    'ResizePending',
    `cannot be resized on its node: ${message ?? reason}`,
  );
}

function notRunNotes(view: ClusterView, pod: Pod): Finding[] {
  const event = lastEvent(view, pod, 'NotRun') ?? lastEvent(view, pod, 'NotVerified');
  return event ? [note(event.reason, `is only simulated: ${event.message}`)] : [];
}

/** The mirror pod of one of Orrery's services, which no kubelet runs. */
function servicePod(view: ClusterView, pod: Pod): Finding {
  if (conditionOf(pod, 'Ready')?.status === 'True') return healthy('Ready', 'is running and ready');
  const { name, labels, annotations } = pod.metadata;
  const service = labels?.component?.replace(/^kube-(?!proxy)/, '') ?? '';
  const cause =
    disabledService(view, service) ?? disabledService(view, annotations?.[serviceInstanceAnnotation] ?? name);
  return (cause ? problem : unknown)('NotReady', 'is not ready', { cause });
}
