import { attachmentName, Node, nameOnNode, VolumeAttachment } from '@orrery/api/objects';
import { Turns } from '@orrery/runtime';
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
  ) {}

  /** What the driver's controller has left for the node. Throws `VolumePendingError` until the volume is attached. */
  async publishContext({ claimed, source, driverSpec }: CsiOrder): Promise<Record<string, string>> {
    if (claimed === undefined || driverSpec?.attachRequired === false) return {};
    const { api, nodeName } = this.tools;
    await this.ledger.add(source, { kind: 'attached' });
    const { status } = await this.report();
    const isListed = status.volumesAttached?.some(({ name }) => name === nameOnNode(source));
    const attachment = isListed
      ? await api.get(VolumeAttachment, { namespace: '', name: attachmentName(source, nodeName) })
      : undefined;
    if (!attachment?.status.attached || attachment.metadata.deletionTimestamp)
      throw new VolumePendingError('not attached yet');
    return attachment.status.attachmentMetadata ?? {};
  }

  /** Writes `volumesInUse`, and answers the node as it is then. */
  report(): Promise<Node> {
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
