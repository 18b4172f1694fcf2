import { type Container, isSidecar, type Pod } from '@orrery/api/objects';
import { criSignal, runsToCompletionAnnotation } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { imageSpec } from '../cri/cri-values.ts';
import { containerAnnotations, containerLabels } from '../cri/pod-labels.ts';
import { expandCommand } from '../environment/container-environment.ts';
import { environmentEntry } from '../environment/environment-entry.ts';
import { withDefaultTag } from '../images/image-name.ts';
import { ephemeralContainersOf, initContainersOf } from '../pod-lifecycle/pod-shape.ts';
import { fixedSize } from '../pod-lifecycle/pod-size.ts';
import { containerResources } from '../resources/linux-resources.ts';
import { containerSecurity } from '../resources/security-context.ts';
import { containerLogPath } from '../volumes/pod-folders.ts';

export interface ContainerConfigInput {
  readonly pod: Pod;
  readonly container: Container;
  readonly restartCount: number;
  /** See `currentRound`. */
  readonly round?: number;
  /** Files of cgroup v2, with their texts. */
  readonly unified?: Record<string, string>;
  /** As the runtime resolved it. */
  readonly imageRef: string;
  readonly environment: ReadonlyMap<string, string>;
  readonly mounts: cri.Mount[];
  readonly devices: cri.Device[];
  /** Of the node, in bytes. */
  readonly memoryCapacity: number;
  /** The container whose processes this one sees besides its own. */
  readonly targetId?: string | undefined;
}

/** Of pods whose completion Helm or Argo CD waits for. */
const hookAnnotations = ['helm.sh/hook', 'argocd.argoproj.io/hook'];

/** One container as the runtime gets it. */
export function containerConfig(input: ContainerConfigInput): cri.ContainerConfig {
  const { pod, container, restartCount, environment } = input;
  return {
    metadata: { name: container.name, attempt: restartCount },
    image: { ...imageSpec(input.imageRef), userSpecifiedImage: withDefaultTag(container.image ?? '') },
    command: expandCommand(container.command, environment),
    args: expandCommand(container.args, environment),
    workingDir: container.workingDir ?? '',
    envs: [...environment].map(([key, value]) => environmentEntry(key, value)),
    mounts: input.mounts,
    devices: input.devices,
    labels: containerLabels(pod, container),
    annotations: {
      ...containerAnnotations(pod, container, restartCount, { round: input.round, size: fixedSize(pod, container) }),
      ...(runsToCompletion(pod, container) && { [runsToCompletionAnnotation]: 'true' }),
    },
    logPath: containerLogPath(container.name, restartCount),
    stdin: container.stdin === true,
    stdinOnce: container.stdinOnce === true,
    tty: container.tty === true,
    linux: {
      resources: { ...containerResources(pod, container, input.memoryCapacity), unified: input.unified ?? {} },
      securityContext: containerSecurity(pod, container, input.targetId),
    },
    windows: undefined,
    CDIDevices: [],
    stopSignal: criSignal(container.lifecycle?.stopSignal ?? ''),
  };
}

/** Containers that nobody expects to run on: init containers, and those of a Job's pods and of hook pods. A simulated runtime cannot tell by their programs. */
export function runsToCompletion(pod: Pod, container: Container): boolean {
  const isEphemeral = ephemeralContainersOf(pod).some(({ name }) => name === container.name);
  if (isSidecar(container) || isEphemeral) return false;
  return isTaskPod(pod) || initContainersOf(pod).some(({ name }) => name === container.name);
}

/** The pod of a Job or of a hook. */
export function isTaskPod(pod: Pod): boolean {
  const isOfJob = pod.metadata.ownerReferences?.some(({ kind, controller }) => kind === 'Job' && controller === true);
  const isHook = pod.spec.restartPolicy !== 'Always' && hookAnnotations.some((key) => pod.metadata.annotations?.[key]);
  return isOfJob === true || isHook;
}
