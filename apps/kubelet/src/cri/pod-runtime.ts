import {
  type Cri,
  containerStates,
  isCriNotFound,
  normalizeImageReference,
  sandboxStates,
  signalName,
} from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { awaited, interned, type Task, taskPromise } from '@orrery/runtime';
import type { RuntimeContainer, RuntimePod, RuntimeSandbox } from '../pod-lifecycle/runtime-pod.ts';
import { millisecondsOf } from './cri-values.ts';
import {
  containerNameLabel,
  fixedSizeAnnotation,
  hashAnnotation,
  podUidLabel,
  restartCountAnnotation,
  roundAnnotation,
} from './pod-labels.ts';

/** What the reader of a pod knows already, and the runtime need not repeat. */
interface Known {
  /** As last read. A sandbox keeps its addresses while it is ready. */
  readonly sandboxes: readonly RuntimeSandbox[];
  /** No container of the pod has ever been created. */
  readonly hasNoContainers: boolean;
}

const nothingKnown: Known = { sandboxes: [], hasNoContainers: false };
const stateNames = ['created', 'running', 'exited'] as const;

/** Reads pods back from the runtime: the only truth about what runs, also after a restart of the kubelet. */
export class PodRuntime {
  /** Containers that have ended: their status does not change any more. By pod uid, then container id. */
  private readonly ended = new Map<string, Map<string, RuntimeContainer>>();

  constructor(readonly cri: Cri) {}

  read(podUid: string): Promise<RuntimePod> {
    return taskPromise(this.reading(podUid));
  }

  /** As `read`, within a task. */
  *reading(podUid: string, known = nothingKnown): Task<RuntimePod> {
    const filter = { id: '', state: undefined, labelSelector: { [podUidLabel]: podUid } };
    const { items } = yield* awaited(this.cri.listPodSandbox({ filter }));
    const listed = known.hasNoContainers
      ? { containers: [] }
      : yield* awaited(this.cri.listContainers({ filter: { ...filter, podSandboxId: '' } }));
    const ended = this.ended.get(podUid);
    for (const id of ended?.keys() ?? []) if (!listed.containers.some((one) => one.id === id)) ended?.delete(id);
    const sandboxes: RuntimeSandbox[] = [];
    for (const item of items) {
      const sandbox = yield* this.readSandbox(item, known);
      if (sandbox) sandboxes.push(sandbox);
    }
    const containers: RuntimeContainer[] = [];
    for (const item of listed.containers) {
      const container = yield* this.readContainer(podUid, item);
      if (container) containers.push(container);
    }
    sandboxes.sort((a, b) => b.attempt - a.attempt || b.createdAt - a.createdAt);
    return { sandboxes, containers: containers.sort(newestFirst) };
  }

  /** The pods that the runtime has anything of, by uid. */
  async podsByUid(): Promise<Map<string, { labels: Record<string, string>; containerNames: string[] }>> {
    const pods = new Map<string, { labels: Record<string, string>; containerNames: string[] }>();
    const [sandboxes, containers] = await Promise.all([
      this.cri.listPodSandbox({ filter: undefined }),
      this.cri.listContainers({ filter: undefined }),
    ]);
    for (const { labels } of [...sandboxes.items, ...containers.containers]) {
      const uid = labels[podUidLabel];
      if (!uid) continue;
      const pod = pods.getOrInsert(uid, { labels, containerNames: [] });
      const name = labels[containerNameLabel];
      if (name && !pod.containerNames.includes(name)) pod.containerNames.push(name);
    }
    return pods;
  }

  forget(podUid: string): void {
    this.ended.delete(podUid);
  }

  private *readSandbox(sandbox: cri.PodSandbox, known: Known): Task<RuntimeSandbox | undefined> {
    const ready = sandbox.state === sandboxStates.ready;
    const createdAt = millisecondsOf(sandbox.createdAt);
    const before = known.sandboxes.find((one) => one.id === sandbox.id && one.createdAt === createdAt);
    if (ready && before && before.ips.length > 0) return before;
    const ips = ready ? yield* this.ipsOf(sandbox.id) : [];
    if (ips === undefined) return undefined;
    return {
      id: sandbox.id,
      ready,
      attempt: sandbox.metadata?.attempt ?? 0,
      createdAt,
      ips,
    };
  }

  private *ipsOf(sandboxId: string): Task<string[] | undefined> {
    try {
      const { status } = yield* awaited(this.cri.podSandboxStatus({ podSandboxId: sandboxId, verbose: false }));
      const network = status?.network;
      if (!network?.ip) return [];
      return [network.ip, ...network.additionalIps.map(({ ip }) => ip)];
    } catch (error) {
      if (isCriNotFound(error)) return undefined;
      throw error;
    }
  }

  private *readContainer(podUid: string, listed: cri.Container): Task<RuntimeContainer | undefined> {
    const ended = this.ended.get(podUid) ?? new Map<string, RuntimeContainer>();
    const known = ended.get(listed.id);
    if (known) return known;
    try {
      const { status } = yield* awaited(this.cri.containerStatus({ containerId: listed.id, verbose: false }));
      if (!status) return undefined;
      const container = runtimeContainer(listed, status);
      if (container.state === 'exited') {
        ended.set(container.id, container);
        this.ended.set(podUid, ended);
      }
      return container;
    } catch (error) {
      if (isCriNotFound(error)) return undefined;
      throw error;
    }
  }
}

function runtimeContainer(listed: cri.Container, status: cri.ContainerStatus): RuntimeContainer {
  const user = status.user?.linux;
  return {
    id: status.id,
    sandboxId: listed.podSandboxId,
    name: status.labels[containerNameLabel] ?? status.metadata?.name ?? '',
    state: stateNames.find((name) => containerStates[name] === Number(status.state)) ?? 'unknown',
    createdAt: millisecondsOf(status.createdAt),
    startedAt: millisecondsOf(status.startedAt),
    finishedAt: millisecondsOf(status.finishedAt),
    exitCode: status.exitCode,
    reason: status.reason,
    message: status.message,
    image: imageName(status.image),
    imageId: status.imageRef || status.imageId,
    restartCount: Number(status.annotations[restartCountAnnotation] ?? status.metadata?.attempt ?? 0),
    hash: status.annotations[hashAnnotation] ?? '',
    fixedSize: status.annotations[fixedSizeAnnotation],
    round: Number(status.annotations[roundAnnotation] ?? 0),
    resources: status.resources?.linux,
    stopSignal: signalName(status.stopSignal),
    user: user && {
      linux: { uid: Number(user.uid), gid: Number(user.gid), supplementalGroups: user.supplementalGroups.map(Number) },
    },
  };
}

/** The runtime's name for the image, such as `docker.io/library/nginx:1.27`. Ours reports an id, and the name that it was given. */
function imageName({ image = '', userSpecifiedImage = '' }: Partial<cri.ImageSpec> = {}): string {
  return userSpecifiedImage ? interned(normalizeImageReference(userSpecifiedImage)) : image;
}

function newestFirst(a: RuntimeContainer, b: RuntimeContainer): number {
  return b.restartCount - a.restartCount || b.createdAt - a.createdAt;
}
