import { isPodTerminal, Node, Pod } from '@orrery/api/objects';
import { type ApiClient, controllerOf, failureOf } from '@orrery/client';
import type { UserApi } from '../../endpoint/index.ts';
import { badRequest } from '../problem.ts';
import { fieldManager } from './edit-object.ts';

interface DrainRequest {
  readonly name: string;
  /** As kubectl's `--force` and `--delete-emptydir-data`. */
  readonly force: boolean;
  readonly deleteEmptyDirData: boolean;
  /** The pods of the first round. Replacements that tolerate the cordon would otherwise be evicted for ever. */
  readonly uids?: readonly string[] | undefined;
}

export interface DrainedPod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** `Protected`: it needs an option, and until then the others are `Waiting`. `Blocked`: its eviction was rejected. */
  readonly state: 'Protected' | 'Waiting' | 'Blocked' | 'Terminating';
  readonly reason?: string | undefined;
}

type Progress = Pick<DrainedPod, 'state' | 'reason'>;

export async function cordon(api: ApiClient, name: string, unschedulable: boolean): Promise<void> {
  const body = { spec: { unschedulable: unschedulable || null } };
  await api.patch(Node, { namespace: '', name }, { type: 'merge', body }, { fieldManager });
}

/** One round of `kubectl drain --ignore-daemonsets` on a cordoned node. Returns the pods that have yet to go. */
export async function drainRound(api: UserApi, request: DrainRequest, signal: AbortSignal): Promise<DrainedPod[]> {
  const node = await api.client.get(Node, { namespace: '', name: request.name });
  if (!node?.spec?.unschedulable) throw badRequest(`The drain has stopped, because ${request.name} is not cordoned.`);
  const { items } = await api.client.list(Pod, { fieldSelector: `spec.nodeName=${node.metadata.name}` });
  const pods = items.filter((pod) => !staysOnNode(pod) && (request.uids?.includes(pod.metadata.uid) ?? true));
  const isHeld = pods.some((pod) => protectionOf(pod, request));
  const remaining: DrainedPod[] = [];
  for (const pod of pods) {
    signal.throwIfAborted();
    const { namespace = '', name, uid } = pod.metadata;
    const reason = protectionOf(pod, request);
    const progress: Progress = isHeld ? { state: reason ? 'Protected' : 'Waiting', reason } : await evict(api, pod);
    remaining.push({ namespace, name, uid, ...progress });
  }
  return remaining;
}

function staysOnNode(pod: Pod): boolean {
  const isMirror = pod.metadata.annotations?.['kubernetes.io/config.mirror'] !== undefined;
  return isMirror || (controllerOf(pod)?.kind === 'DaemonSet' && !isPodTerminal(pod));
}

function protectionOf(pod: Pod, { force, deleteEmptyDirData }: DrainRequest): string | undefined {
  if (isPodTerminal(pod)) return undefined;
  if (!force && controllerOf(pod) === undefined) return 'It has no controller, so nothing would replace it.';
  const losesData = !deleteEmptyDirData && pod.spec.volumes?.some(({ emptyDir }) => emptyDir);
  return losesData ? 'The data in its emptyDir would be lost.' : undefined;
}

/** Not through the client, which would wait for a PDB's `Retry-After`. */
async function evict({ raw }: UserApi, { metadata }: Pod): Promise<Progress> {
  const { namespace, name, uid, deletionTimestamp, finalizers } = metadata;
  const reason = finalizers?.length ? `It has the finalizers ${finalizers.join(', ')}.` : undefined;
  if (deletionTimestamp) return { state: 'Terminating', reason };
  const deleteOptions = { preconditions: { uid } };
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { namespace, name }, deleteOptions };
  const response = await raw.send({
    method: 'POST',
    path: `/api/v1/namespaces/${namespace}/pods/${name}/eviction`,
    contentType: 'application/json',
    body: Buffer.from(JSON.stringify(eviction)),
  });
  if (response.status < 300 || response.status === 404) return { state: 'Terminating', reason };
  const { message, status } = failureOf(response);
  const budget = status.details?.causes?.find((cause) => cause.reason === 'DisruptionBudget');
  return { state: 'Blocked', reason: budget?.message ?? message };
}
