import { badRequest, keyOf, notFound, type ObjectKey, Pod } from '@orrery/api/objects';
import { chooseContainer, waitingText } from '@orrery/apiserver';
import type { ApiClient } from '@orrery/client';
import { checkOptionNames } from '@orrery/controller';
import { containerLogPath, podLogFolder, readLog } from '@orrery/kubelet';
import type { Disk } from '@orrery/runtime';

/** As those of `kubectl logs`. */
export interface LogsOptions {
  /** Default: the pod's only container, or the one that `kubectl.kubernetes.io/default-container` names. */
  readonly container?: string;
  /** The log of the container's run before its last restart. */
  readonly previous?: boolean;
  /** Only the last lines. Default: all. */
  readonly tailLines?: number;
  /** Each line begins with its time. */
  readonly timestamps?: boolean;
}

const notFollowing = { changed: async () => {}, isLive: async () => false };

/** Reads a container's log from its node's disk, so that no kubelet has to listen. Rejects with the `ApiError` that `pods/log` would give. */
export async function containerLogs(
  api: ApiClient,
  logsOf: (node: string) => Disk,
  key: ObjectKey,
  options: LogsOptions,
): Promise<string> {
  checkOptionNames('cluster.logs', options, ['container', 'previous', 'tailLines', 'timestamps']);
  const pod = await api.get(Pod, key);
  if (pod === undefined) throw notFound(Pod, key.name);
  return podLogs(pod, logsOf, options);
}

/** As `containerLogs`, without an API server. */
export async function podLogs(pod: Pod, logsOf: (node: string) => Disk, options: LogsOptions): Promise<string> {
  const { previous = false, tailLines, timestamps = false } = options;
  const key = keyOf(pod);
  const preferred = pod.metadata.annotations?.['kubectl.kubernetes.io/default-container'];
  const container = chooseContainer(pod, options.container ?? '', preferred);
  if (!pod.spec.nodeName) return '';
  const waiting = waitingText(pod, container);
  if (waiting !== undefined) throw badRequest(waiting);

  const disk = logsOf(pod.spec.nodeName);
  const folder = podLogFolder(key.namespace, key.name, pod.metadata.uid);
  const run = runOf(pod, container, previous);
  if (run < 0) throw badRequest(`previous terminated container "${container}" in pod "${key.name}" not found`);
  const path = `${folder}/${containerLogPath(container, run)}`;
  const reading = { tailLines, timestamps, follow: false, stream: 'all' } as const;
  const chunks = await Array.fromAsync(readLog(disk, path, reading, notFollowing, new AbortController().signal));
  return Buffer.concat(chunks).toString('utf8');
}

/** The previous run is the one in `lastState`, which during a backoff is the newest. */
function runOf({ status }: Pod, container: string, previous: boolean): number {
  const { containerStatuses = [], initContainerStatuses = [] } = status;
  const found = [...containerStatuses, ...initContainerStatuses].find(({ name }) => name === container);
  const { restartCount = 0, containerID, lastState } = found ?? {};
  const isBackingOff = containerID !== undefined && lastState?.terminated?.containerID === containerID;
  return restartCount - (previous && !isBackingOff ? 1 : 0);
}
