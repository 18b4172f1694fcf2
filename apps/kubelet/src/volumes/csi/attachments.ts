import { ApiError, attachmentName, type CsiVolumeId, Node, nameOnNode, VolumeAttachment } from '@orrery/api/objects';
import { GrpcCode } from '@orrery/grpc/plugins';
import { Turns } from '@orrery/runtime';
import { keepTrying } from '../keep-trying.ts';
import { VolumePendingError } from '../volume-error.ts';
import type { VolumeTools } from '../volume-plugin.ts';
import type { CsiOrder } from './csi-order.ts';
import type { VolumeLedger } from './volume-ledger.ts';

/** The node's half of attaching: it says which volumes it uses, and the controller takes none of these away. */
export class Attachments {
  private readonly turns = new Turns();

  constructor(
    private readonly tools: VolumeTools,
    private readonly ledger: VolumeLedger,
    /** Called when a driver whose limit may change has no room on the node for the volume. */
    private readonly exhausted: (order: CsiOrder) => void,
  ) {}

  /** What the driver's controller has left for the node. Throws `VolumePendingError` until the volume is attached. */
  async publishContext(order: CsiOrder): Promise<Record<string, string>> {
    const { claimed, source, driverSpec } = order;
    if (claimed === undefined || driverSpec?.attachRequired === false) return {};
    await this.ledger.add(source, { kind: 'attached' });
    const { status } = await this.report();
    const isListed = status.volumesAttached?.some(({ name }) => name === nameOnNode(source));
    const attachment = await this.attachmentOf(order);
    if (isListed && attachment?.status.attached && !attachment.metadata.deletionTimestamp)
      return attachment.status.attachmentMetadata ?? {};
    const isFull = attachment?.status.attachError?.errorCode === GrpcCode.resourceExhausted;
    if (isFull && driverSpec?.nodeAllocatableUpdatePeriodSeconds) this.exhausted(order);
    throw new VolumePendingError('not attached yet');
  }

  /** A CSIDriver may come later than its pods, and say that there is nothing to attach. For volumes that are set up: staging may need what was begun. */
  async dropIfNeedless({ source, driverSpec }: CsiOrder): Promise<void> {
    if (driverSpec?.attachRequired === false && this.ledger.of(source).some(({ kind }) => kind === 'attached'))
      await this.drop(source);
  }

  async drop(id: CsiVolumeId): Promise<void> {
    await this.ledger.settle(id, { kind: 'attached' });
    this.reportSoon();
  }

  reportSoon(): void {
    keepTrying(this.tools, {}, async () => void (await this.report()));
  }

  private async attachmentOf({ source }: CsiOrder): Promise<VolumeAttachment | undefined> {
    const { api, nodeName } = this.tools;
    try {
      return await api.get(VolumeAttachment, { namespace: '', name: attachmentName(source, nodeName) });
    } catch (error) {
      // A node may read only attachments that exist.
      if (error instanceof ApiError && error.status.code === 403) return undefined;
      throw error;
    }
  }

  /** Writes `volumesInUse`, and answers the node as it is then. */
  private report(): Promise<Node> {
    const { api, nodeName } = this.tools;
    return this.turns.take(nodeName, () => {
      const names = this.ledger
        .all()
        .filter(({ kind }) => kind === 'attached')
        .map(nameOnNode)
        .sort();
      const body = { status: { volumesInUse: names.length > 0 ? names : null } };
      return api.patch(Node, { namespace: '', name: nodeName }, { type: 'merge', body }, { subresource: 'status' });
    });
  }
}
