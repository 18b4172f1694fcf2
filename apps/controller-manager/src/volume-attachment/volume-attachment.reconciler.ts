import {
  type AttachedVolume,
  CSIDriver,
  claimsOfPod,
  isAlreadyExists,
  isReady,
  keyOf,
  Node,
  nameOnNode,
  type ObjectKey,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  semanticEqual,
  VolumeAttachment,
} from '@orrery/api/objects';
import type { EventRecorder, Informers, Lister } from '@orrery/client';
import {
  done,
  type Outcome,
  PodsOfClaims,
  type ReconcileContext,
  Reconciler,
  requeueAfter,
  watch,
} from '@orrery/controller';
import type { Clock, Milliseconds } from '@orrery/runtime';
import { AttachmentNotices, attachPatience } from './attachment-notices.ts';
import { NeededVolumes } from './needed-volumes.ts';
import { type NeededVolume, planAttachments } from './plan-attachments.ts';

const nodeIndex = 'spec.nodeName';
/** On nodes whose kubelet leaves attaching to us. */
const managedAnnotation = 'volumes.kubernetes.io/controller-managed-attach-detach';
const outOfServiceTaint = 'node.kubernetes.io/out-of-service';
/** After it, a node that is not ready no longer keeps a volume that no pod needs. */
const releasePatience: Milliseconds = 360_000;

/**
 * Asks drivers, by VolumeAttachments, to bring volumes to the nodes of the pods that need them and to take them away afterwards, and tells each
 * node what it has.
 */
@Reconciler({
  for: Node,
  watches: [
    watch(Pod, (pod) => (claimsOfPod(pod).length > 0 ? nodesOfPods([pod]) : [])),
    watch(PersistentVolumeClaim, (claim, informers) => nodesOfPods(new PodsOfClaims(informers).of(keyOf(claim)))),
    watch(PersistentVolume, nodesOfVolume),
    watch(VolumeAttachment, nodesOfAttachment),
    watch(CSIDriver, (_, informers) => informers.for(Node).lister.list().map(keyOf)),
  ],
  name: 'persistentvolume-attach-detach-controller',
})
export class VolumeAttachmentReconciler {
  private readonly nodes: Lister<Node>;
  private readonly volumes: Lister<PersistentVolume>;
  private readonly attachments: Lister<VolumeAttachment>;
  private readonly needed: NeededVolumes;
  private readonly notices: AttachmentNotices;
  /** Since when no pod has needed what a node has not let go of, by the name of the attachment. */
  private readonly heldSince = new Map<string, Milliseconds>();

  constructor(
    informers: Informers,
    events: EventRecorder,
    private readonly clock: Clock,
  ) {
    const indexes = { [nodeIndex]: ({ spec }: VolumeAttachment) => [spec.nodeName] };
    this.nodes = informers.for(Node).lister;
    this.volumes = informers.for(PersistentVolume).lister;
    this.attachments = informers.for(VolumeAttachment, { indexes }).lister;
    this.needed = new NeededVolumes(informers);
    this.notices = new AttachmentNotices(events, new PodsOfClaims(informers));
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const node = this.nodes.get(key);
    if (node !== undefined && node.metadata.annotations?.[managedAnnotation] === undefined) return done();
    const attachments = this.attachments.byIndex(nodeIndex, key.name);
    const needed = this.needed.of(key.name);
    const plan = planAttachments({
      needed,
      attachments,
      volumeOf: ({ spec }) => this.volumes.get({ namespace: '', name: spec.source.persistentVolumeName ?? '' }),
      inUse: node?.status.volumesInUse ?? [],
      isGivenUp: ({ metadata }) => this.isGivenUp(node, metadata.name),
    });
    // A node must not mount what is about to be taken away.
    if (node !== undefined) await this.tellNode(node, plan.attached, needed, context);
    for (const attachment of plan.detach) {
      if (context.signal.aborted) return done();
      await this.detach(attachment, context);
    }
    for (const [name, wanted] of needed) {
      if (context.signal.aborted || node === undefined) return done();
      if (plan.attach.includes(name)) await attach(name, key.name, wanted, context);
      if (plan.blocked.includes(name)) this.notices.blocked(name, wanted);
    }
    for (const attachment of attachments) {
      const wanted = needed.get(attachment.metadata.name);
      if (wanted !== undefined) this.notices.progress(attachment, wanted, this.clock.now());
    }
    if (attachments.some(({ metadata, status }) => !status.attached && needed.has(metadata.name)))
      return requeueAfter(attachPatience);
    return plan.held.length > 0 ? requeueAfter(releasePatience) : done();
  }

  /** Whether the node will never tell that it has let go of a volume. */
  private isGivenUp(node: Node | undefined, attachment: string): boolean {
    if (node === undefined || node.spec.taints?.some(({ key }) => key === outOfServiceTaint)) return true;
    const now = this.clock.monotonic();
    const since = this.heldSince.getOrInsert(attachment, now);
    return !isReady(node) && now - since >= releasePatience;
  }

  private async tellNode(
    node: Node,
    volumesAttached: readonly AttachedVolume[],
    needed: ReadonlyMap<string, NeededVolume>,
    { api }: ReconcileContext,
  ): Promise<void> {
    const before = node.status.volumesAttached ?? [];
    if (semanticEqual(volumesAttached, before)) return;
    const body = { status: { volumesAttached: volumesAttached.length > 0 ? volumesAttached : null } };
    await api.patch(Node, keyOf(node), { type: 'merge', body }, { subresource: 'status' });
    for (const [name, wanted] of needed) {
      const { csi } = wanted.volume.spec;
      const isIn = (list: readonly AttachedVolume[]) => list.some((one) => csi && one.name === nameOnNode(csi));
      if (isIn(volumesAttached) && !isIn(before)) this.notices.attached(name, wanted);
    }
  }

  private async detach({ metadata }: VolumeAttachment, { api }: ReconcileContext): Promise<void> {
    this.heldSince.delete(metadata.name);
    this.notices.forget(metadata.name);
    if (metadata.deletionTimestamp !== undefined) return;
    await api.delete(VolumeAttachment, { namespace: '', name: metadata.name });
  }
}

async function attach(
  name: string,
  nodeName: string,
  { volume }: NeededVolume,
  { api }: ReconcileContext,
): Promise<void> {
  const source = { persistentVolumeName: volume.metadata.name };
  const spec = { attacher: volume.spec.csi?.driver ?? '', nodeName, source };
  try {
    await api.create(VolumeAttachment, { metadata: { name }, spec });
  } catch (error) {
    if (!isAlreadyExists(error)) throw error;
  }
}

function nodesOfPods(pods: readonly Pod[]): ObjectKey[] {
  return pods.flatMap(({ spec }) => (spec.nodeName ? [{ namespace: '', name: spec.nodeName }] : []));
}

function nodesOfVolume({ spec }: PersistentVolume, informers: Informers): ObjectKey[] {
  const { namespace = '', name } = spec.claimRef ?? {};
  return name === undefined ? [] : nodesOfPods(new PodsOfClaims(informers).of({ namespace, name }));
}

/** Its own, and those that wait for the volume to be free. */
function nodesOfAttachment({ spec }: VolumeAttachment, informers: Informers): ObjectKey[] {
  const own = { namespace: '', name: spec.nodeName };
  const key = { namespace: '', name: spec.source.persistentVolumeName ?? '' };
  const volume = informers.for(PersistentVolume).lister.get(key);
  return [own, ...(volume === undefined ? [] : nodesOfVolume(volume, informers))];
}
