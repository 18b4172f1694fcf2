import { isConflict, isNotFound, keyOf, Lease, Node, Pod } from '@orrery/api/objects';
import type { ApiClient, Informers, Lister } from '@orrery/client';
import { isPodTerminal } from '@orrery/controller';
import { formatTime, type Host } from '@orrery/runtime';
import { nodeStatus, podStatus } from './scripted-status.ts';

const syncPeriodMs = 600;
const leasePeriodMs = 20_000;
const asKubelet = { fieldManager: 'kubelet' };
const toStatus = { ...asKubelet, subresource: 'status' };

/** The kubelet of all nodes. It reports what the annotation `script` of a node or pod says, or else the pod's image. */
export class ScriptedKubelet {
  private readonly api: ApiClient;
  private readonly host: Host;
  private readonly nodes: Lister<Node>;
  private readonly pods: Lister<Pod>;
  /** Scripts by uid. A pod's is played one period after it was noticed, so that controllers see each state. */
  private readonly noticed = new Map<string, string>();
  private readonly played = new Map<string, string>();
  private readonly renewedAt = new Map<string, number>();

  constructor(api: ApiClient, host: Host, informers: Informers) {
    this.api = api;
    this.host = host;
    this.nodes = informers.for(Node).lister;
    this.pods = informers.for(Pod).lister;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const syncs = [
        ...this.nodes.list().map((node) => this.syncNode(node)),
        ...this.pods.list().map((pod) => this.syncPod(pod)),
      ];
      await Promise.all(syncs.map((sync) => sync.catch(ignoreStaleCache)));
      await this.host.timers.sleep(syncPeriodMs);
    }
  }

  private async syncNode(node: Node): Promise<void> {
    const { uid } = node.metadata;
    const script = scriptOfNode(node);
    const now = this.host.clock.now();
    const isNew = this.played.get(uid) !== script;
    if (isNew && script !== 'silent')
      await this.api.patch(
        Node,
        keyOf(node),
        { type: 'merge', body: { status: nodeStatus(script, formatTime(now)) } },
        toStatus,
      );
    // A node that falls silent renews once more, so that its grace period starts with the step.
    if (isNew || (script !== 'silent' && now - (this.renewedAt.get(uid) ?? 0) > leasePeriodMs))
      await this.renewLease(node, now);
    this.played.set(uid, script);
  }

  private async renewLease({ metadata: { name, uid } }: Node, now: number): Promise<void> {
    const spec = { holderIdentity: name, renewTime: new Date(now).toISOString().replace('Z', '000Z') };
    await this.api.patch(Lease, { namespace: 'kube-node-lease', name }, { type: 'apply', body: { spec } }, asKubelet);
    this.renewedAt.set(uid, now);
  }

  private async syncPod(pod: Pod): Promise<void> {
    const { uid, resourceVersion } = pod.metadata;
    const node = this.nodes.get({ namespace: '', name: pod.spec.nodeName ?? '' });
    if (node === undefined || scriptOfNode(node) === 'silent') {
      this.played.delete(uid);
      return;
    }
    const script = scriptOfPod(pod);
    const wasNoticed = this.noticed.get(uid) === script;
    this.noticed.set(uid, script);
    if (!wasNoticed || this.played.get(uid) === script) return;
    if (script === 'remove') await this.api.delete(Pod, keyOf(pod), { gracePeriodSeconds: 0, preconditions: { uid } });
    else if (script !== 'pending' && !isPodTerminal(pod)) {
      const body = { metadata: { resourceVersion }, status: podStatus(pod, script, formatTime(this.host.clock.now())) };
      await this.api.patch(Pod, keyOf(pod), { type: 'strategic', body }, toStatus);
    }
    this.played.set(uid, script);
  }
}

function scriptOfNode({ metadata }: Node): string {
  return metadata.annotations?.script ?? 'ready';
}

function scriptOfPod(pod: Pod): string {
  const script = pod.metadata.annotations?.script ?? pod.spec.containers[0]?.image ?? '';
  if (pod.metadata.deletionTimestamp === undefined || script === 'linger') return script;
  return isPodTerminal(pod) ? 'remove' : 'exit:143';
}

function ignoreStaleCache(error: unknown): void {
  if (!isNotFound(error) && !isConflict(error)) throw error;
}
