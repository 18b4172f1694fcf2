import { dirname } from 'node:path';
import { type CsiVolumeId, nameOnNode, semanticEqual } from '@orrery/api/objects';
import { type Milliseconds, Turns } from '@orrery/runtime';
import { withGrace } from '../../timing/with-grace.ts';
import { keepTrying } from '../keep-trying.ts';
import type { VolumeUsage } from '../mounter.ts';
import { inStep, VolumeError } from '../volume-error.ts';
import {
  applyFsGroup,
  isBlock,
  nameOf,
  type ReadyVolume,
  type VolumeOrder,
  type VolumeTools,
} from '../volume-plugin.ts';
import { Attachments } from './attachments.ts';
import { isRefusal } from './call-outcome.ts';
import { secretsOf, tokensOf } from './csi-credentials.ts';
import { type CsiDriver, CsiDrivers } from './csi-drivers.ts';
import {
  type CsiOrder,
  capabilityOf,
  checkLifecycle,
  csiOrder,
  csiSourceOf,
  podInfoOf,
  stagingTargetOf,
  takesFsGroup,
} from './csi-order.ts';
import { awaitsNode, expandVolume } from './expand-volume.ts';
import { type Debt, VolumeLedger } from './volume-ledger.ts';

type PublishContext = Record<string, string>;

/** How long the end of a pod waits for a call under way: one that is cut off may have had its effect, and has to be undone. */
const answerGrace: Milliseconds = 3_000;

/** Takes CSI volumes through attached, staged (once a node) and published (once a pod), and back. A volume has one call under way at a time. */
export class CsiVolumes {
  readonly drivers: CsiDrivers;
  private readonly ledger: VolumeLedger;
  private readonly attachments: Attachments;
  private readonly turns = new Turns();
  /** Staging paths that a driver has confirmed to this kubelet. */
  private readonly staged = new Set<string>();
  /** The volumes that pods have asked for, by pod uid, then by `nameOnNode`. */
  private readonly wanted = new Map<string, Map<string, CsiVolumeId>>();

  constructor(private readonly tools: VolumeTools) {
    this.drivers = new CsiDrivers(tools);
    this.ledger = new VolumeLedger(tools);
    this.attachments = new Attachments(tools, this.ledger, ({ fail, volume }) => {
      this.drivers.announceAgain();
      const message = `Pod was rejected: Node has reached its volume attachment limit, rejecting pod. unattached volumes=[${volume.name}]`;
      fail?.({ reason: 'VolumeAttachmentLimitExceeded', message });
    });
  }

  /** `attached` is called when the node's attached volumes change. */
  async start(attached: () => void): Promise<void> {
    await this.ledger.load();
    for (const debt of this.ledger.all()) if (debt.kind === 'published') this.want(debt.podUid, debt);
    for (const debt of this.ledger.all()) if (debt.kind !== 'published') this.release(debt);
    this.tools.node.onChange(({ previous, current }) => {
      if (!semanticEqual(previous?.status.volumesAttached, current?.status.volumesAttached)) attached();
      if (current === undefined || previous?.metadata.uid === current.metadata.uid) return;
      // A Node that is made anew knows nothing of drivers and volumes.
      this.drivers.announceAgain();
      this.attachments.reportSoon();
    });
  }

  async setUp(asked: VolumeOrder): Promise<ReadyVolume> {
    const order = await this.orderOf(asked);
    const { source, targetPath: path, readOnly } = order;
    checkLifecycle(order);
    this.want(order.pod.metadata.uid, source);
    const [staging, publishing] = isBlock(order)
      ? ['MapVolume.SetUpDevice', 'MapVolume.MapPodDevice']
      : ['MountVolume.MountDevice', 'MountVolume.SetUp'];
    await this.turns.take(nameOnNode(source), async () => {
      this.checkSoleUse(order);
      const context = await this.attachments.publishContext(order);
      await withGrace(this.tools.host.timers, answerGrace, order.signal, async (later) => {
        const signal = AbortSignal.any([later, this.tools.signal]);
        const driver = await inStep(order.claimed ? staging : publishing, this.drivers.reach(source.driver, signal));
        await inStep(staging, this.stage(order, driver, context));
        order.signal.throwIfAborted();
        await inStep(publishing, this.publish(order, driver, context));
        if (takesFsGroup(order, driver)) await applyFsGroup(this.tools.driver, order, path);
        await inStep('MountVolume.NodeExpandVolume', expandVolume(this.tools, order, driver));
      });
    });
    return { kind: isBlock(order) ? 'device' : 'folder', path, readOnly };
  }

  async refresh(asked: VolumeOrder): Promise<void> {
    const order = await this.orderOf(asked);
    await this.attachments.dropIfNeedless(order);
    const republishes = order.driverSpec?.requiresRepublish;
    if (!republishes && !(order.claimed && awaitsNode(order.claimed))) return;
    await this.turns.take(nameOnNode(order.source), async () => {
      const driver = await this.drivers.reach(order.source.driver, order.signal);
      if (republishes) await this.publish(order, driver, await this.attachments.publishContext(order));
      await inStep('NodeExpandVolume.NodeExpandVolume', expandVolume(this.tools, order, driver));
    });
  }

  /** Resolves when the pod's volumes are unpublished; the rest does not keep the pod. */
  async tearDown(podUid: string): Promise<void> {
    const ofPod = this.wanted.get(podUid) ?? new Map<string, CsiVolumeId>();
    const outcomes = await Promise.allSettled(
      [...ofPod].map(async ([name, id]) => {
        for (const debt of this.ledger.of(id)) {
          if (debt.kind === 'published' && debt.podUid === podUid)
            await this.turns.take(name, () => this.undo(id, debt));
        }
        ofPod.delete(name);
        this.release(id);
      }),
    );
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    this.wanted.delete(podUid);
  }

  async usage(order: VolumeOrder, path: string): Promise<VolumeUsage | undefined> {
    const source = csiSourceOf(order);
    const driver = await this.drivers.reach(source.driver, order.signal);
    if (!driver.can('GET_VOLUME_STATS')) return undefined;
    const { usage, volumeCondition } = await driver.node.nodeGetVolumeStats({
      volumeId: source.volumeHandle,
      volumePath: driver.sees(path),
    });
    const condition = driver.can('VOLUME_CONDITION') ? volumeCondition : undefined;
    if (condition?.abnormal)
      this.tools.events.event(
        order.pod,
        'Warning',
        'VolumeConditionAbnormal',
        `Volume ${order.volume.name}: ${condition.message}`,
      );
    const [bytes, inodes] = ['BYTES', 'INODES'].map((unit) => usage.find((one) => one.unit === unit));
    return {
      ...(bytes && {
        availableBytes: Number(bytes.available),
        capacityBytes: Number(bytes.total),
        usedBytes: Number(bytes.used),
      }),
      ...(inodes && {
        inodesFree: Number(inodes.available),
        inodes: Number(inodes.total),
        inodesUsed: Number(inodes.used),
      }),
      ...(condition && { volumeHealthStats: { abnormal: condition.abnormal } }),
    };
  }

  private async orderOf(order: VolumeOrder): Promise<CsiOrder> {
    return csiOrder(order, await this.drivers.specOf(csiSourceOf(order).driver), this.tools.folders);
  }

  /** The scheduler sees to this too, but not for pods that name their node. */
  private checkSoleUse({ claimed, source, pod }: CsiOrder): void {
    const isTaken = this.ledger
      .of(source)
      .some((debt) => debt.kind === 'published' && debt.podUid !== pod.metadata.uid);
    if (isTaken && claimed?.volume.spec.accessModes?.includes('ReadWriteOncePod')) {
      throw new VolumeError('volume uses the ReadWriteOncePod access mode and is already in use by another pod');
    }
  }

  private want(podUid: string, id: CsiVolumeId): void {
    this.wanted.set(podUid, (this.wanted.get(podUid) ?? new Map()).set(nameOnNode(id), id));
  }

  private async stage(order: CsiOrder, driver: CsiDriver, publishContext: PublishContext): Promise<void> {
    const { source, stagingPath: path } = order;
    const stagingTargetPath = stagingTargetOf(order, driver);
    if (stagingTargetPath === '' || this.staged.has(path)) return;
    const request = {
      volumeId: source.volumeHandle,
      publishContext,
      stagingTargetPath,
      volumeCapability: capabilityOf(order, driver),
      secrets: await secretsOf(this.tools, source.nodeStageSecretRef),
      volumeContext: source.volumeAttributes,
    };
    await this.owing(source, { kind: 'staged', path }, async () => {
      // By its name only: what an earlier kubelet has left mounted there may hang.
      if ((await this.tools.driver.list(dirname(path))).length === 0) await this.tools.driver.makeFolder(path);
      await driver.node.nodeStageVolume(request);
    });
    this.staged.add(path);
  }

  private async publish(order: CsiOrder, driver: CsiDriver, publishContext: PublishContext): Promise<void> {
    const { source, targetPath: path } = order;
    const tokens = await tokensOf(this.tools, order);
    const areTokensSecret = order.driverSpec?.serviceAccountTokenInSecrets;
    const request = {
      volumeId: source.volumeHandle,
      publishContext,
      stagingTargetPath: stagingTargetOf(order, driver),
      targetPath: driver.sees(path),
      volumeCapability: capabilityOf(order, driver),
      readonly: order.readOnly,
      secrets: { ...(await secretsOf(this.tools, source.nodePublishSecretRef)), ...(areTokensSecret && tokens) },
      volumeContext: { ...source.volumeAttributes, ...podInfoOf(order), ...(!areTokensSecret && tokens) },
    };
    // Some drivers and backup tools read this file of upstream's.
    const data = { driverName: source.driver, volumeHandle: source.volumeHandle, specVolID: nameOf(order) };
    await this.tools.driver.writeFile(`${dirname(path)}/vol_data.json`, Buffer.from(JSON.stringify(data)), 0o644);
    await this.owing(source, { kind: 'published', path, podUid: order.pod.metadata.uid }, () =>
      driver.node.nodePublishVolume(request),
    );
  }

  /** The debt stays unless the driver refuses the first call that could have caused it. */
  private async owing(id: CsiVolumeId, debt: Debt, call: () => Promise<unknown>): Promise<void> {
    const isFirst = await this.ledger.add(id, debt);
    try {
      await call();
    } catch (error) {
      if (isFirst && isRefusal(error)) await this.ledger.settle(id, debt);
      throw error;
    }
  }

  /** Unstages a volume that no pod wants, and then lets the controller detach it. */
  private release(id: CsiVolumeId): void {
    const name = nameOnNode(id);
    const isAttached = this.ledger.of(id).some(({ kind }) => kind === 'attached');
    keepTrying(this.tools, { volume: name }, () =>
      this.turns.take(name, async () => {
        if ([...this.wanted.values()].some((ofPod) => ofPod.has(name))) return;
        for (const debt of this.ledger.of(id)) if (debt.kind === 'staged') await this.undo(id, debt);
        if (isAttached) await this.attachments.drop(id);
      }),
    );
  }

  private async undo(id: CsiVolumeId, debt: Exclude<Debt, { kind: 'attached' }>): Promise<void> {
    const { node, sees } = await this.drivers.reach(id.driver);
    const volumeId = id.volumeHandle;
    this.staged.delete(debt.path);
    if (debt.kind === 'staged') await node.nodeUnstageVolume({ volumeId, stagingTargetPath: sees(debt.path) });
    else await node.nodeUnpublishVolume({ volumeId, targetPath: sees(debt.path) });
    await this.ledger.settle(id, debt);
  }
}
