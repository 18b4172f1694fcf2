import { type Container, isSidecar, type Pod, type Volume } from '@orrery/api/objects';
import {
  asksForRestart,
  findStatus,
  initContainersOf,
  isTerminalPhase,
  isTerminating,
  plannedContainersOf,
} from '../pod-lifecycle/pod-shape.ts';

/** A container that a restore starts from its beginning, although its pod expects it to run once. */
export interface RestartedContainer {
  readonly name: string;
  /** `running`: at the time of the save. `unsaved`: an init container that had finished, but whose work no snapshot has. */
  readonly reason: 'running' | 'unsaved';
}

/** The IDs of a saved pod's containers that have finished, and do not run again after a restore of volumes. */
export function finishedContainers(pod: Pod): string[] {
  if (isTerminalPhase(pod.status.phase)) return [];
  return plannedContainersOf(pod).flatMap((container) => {
    const id = findStatus(pod, container.name)?.containerID;
    return id && hasFinished(pod, container) && !leavesUnsavedWork(pod, container) ? id.replace(/^.*?:\/\//, '') : [];
  });
}

/** What a user may not expect of a restore of this pod. */
export function restartedContainers(pod: Pod): RestartedContainer[] {
  if (isTerminalPhase(pod.status.phase) || isTerminating(pod)) return [];
  return plannedContainersOf(pod).flatMap((container): RestartedContainer[] => {
    const { name } = container;
    if (hasFinished(pod, container)) return leavesUnsavedWork(pod, container) ? [{ name, reason: 'unsaved' }] : [];
    const runsOnce = isPlainInit(pod, container) || !asksForRestart(pod, container, 0);
    return runsOnce && findStatus(pod, name)?.state?.running ? [{ name, reason: 'running' }] : [];
  });
}

function hasFinished(pod: Pod, container: Container): boolean {
  const exitCode = findStatus(pod, container.name)?.state?.terminated?.exitCode;
  if (exitCode === undefined) return false;
  return isPlainInit(pod, container) ? exitCode === 0 : !asksForRestart(pod, container, exitCode);
}

/**
 * A restored pod has a new network namespace, so a service mesh's init container has to set its rules again. A privileged one that can write to no volume
 * has its work in the kernel too.
 */
function leavesUnsavedWork(pod: Pod, container: Container): boolean {
  if (!isPlainInit(pod, container)) return false;
  const { capabilities, privileged } = container.securityContext ?? {};
  if (capabilities?.add?.some((name) => /^(CAP_)?(NET_ADMIN|ALL)$/i.test(name))) return true;
  const isWritten = ({ name }: Volume) =>
    container.volumeMounts?.some((mount) => mount.name === name && !mount.readOnly) ||
    container.volumeDevices?.some((device) => device.name === name);
  const written = (pod.spec.volumes ?? []).filter(isWritten);
  return written.some(isLost) || (privileged === true && written.length === 0);
}

/** It ends with its pod's sandbox, and no snapshot has its files. */
function isLost({ emptyDir, csi }: Volume): boolean {
  return emptyDir?.medium?.startsWith('HugePages') === true || (csi !== undefined && !csi.readOnly);
}

function isPlainInit(pod: Pod, container: Container): boolean {
  return initContainersOf(pod).includes(container) && !isSidecar(container);
}
