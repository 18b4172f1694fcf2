import { keyOf, PersistentVolumeClaim } from '@orrery/api/objects';
import { describeGrpcError } from '@orrery/grpc/plugins';
import { formatTime } from '@orrery/runtime';
import { bytesOf } from '../../resources/resource-amount.ts';
import type { ClaimedVolume } from '../claimed-volumes.ts';
import { VolumeError } from '../volume-error.ts';
import { nameOf, type VolumeTools } from '../volume-plugin.ts';
import { hasCode, isRefusal } from './call-outcome.ts';
import { secretsOf } from './csi-credentials.ts';
import type { CsiDriver } from './csi-drivers.ts';
import { type CsiOrder, capabilityOf, stagingTargetOf } from './csi-order.ts';

const resizeConditions = ['Resizing', 'FileSystemResizePending', 'ControllerResizeError', 'NodeResizeError'];

/** Whether a resizer has grown the volume and left the rest to the node. Older resizers say so by a condition only. */
export function awaitsNode({ claim: { status }, volume }: ClaimedVolume): boolean {
  if (bytesOf(volume.spec.capacity?.storage ?? '0') <= bytesOf(status.capacity?.storage ?? '0')) return false;
  const state = status.allocatedResourceStatuses?.storage;
  if (state === undefined) return status.conditions?.some(({ type }) => type === 'FileSystemResizePending') ?? false;
  return state === 'NodeResizePending' || state === 'NodeResizeInProgress';
}

/** Has the driver grow a published volume that waits for it, and tells the claim how that went. */
export async function expandVolume(tools: VolumeTools, order: CsiOrder, driver: CsiDriver): Promise<void> {
  const { claimed, source, pod } = order;
  if (claimed === undefined || order.readOnly || !awaitsNode(claimed)) return;
  if (!driver.can('EXPAND_VOLUME'))
    throw new VolumeError(`NodeExpand is not supported by the CSI driver ${source.driver}`);
  const storage = claimed.volume.spec.capacity?.storage ?? '0';
  const claim = await mark(tools, claimed.claim, 'NodeResizeInProgress');
  const without = (types: string[]) => (claim.status.conditions ?? []).filter(({ type }) => !types.includes(type));
  try {
    await driver.node.nodeExpandVolume({
      volumeId: source.volumeHandle,
      volumePath: driver.sees(order.targetPath),
      stagingTargetPath: stagingTargetOf(order, driver),
      capacityRange: { requiredBytes: BigInt(bytesOf(storage)) },
      volumeCapability: capabilityOf(order, driver),
      secrets: await secretsOf(tools, source.nodeExpandSecretRef),
    });
  } catch (error) {
    if (!isRefusal(error)) throw error;
    const message = `failed to expand pvc with ${describeGrpcError(error)}`;
    const failure = {
      type: 'NodeResizeError',
      status: 'True',
      lastTransitionTime: formatTime(tools.host.clock.now()),
      message,
    };
    // Giving up also lets the resizer turn to a request that the user has changed since.
    const isHopeless = hasCode(error, 'invalidArgument', 'outOfRange', 'notFound') || hasOtherRequest(claim);
    await mark(tools, claim, isHopeless ? 'NodeResizeInfeasible' : 'NodeResizeInProgress', {
      conditions: [...without([failure.type]), failure],
    });
    // The driver grows only volumes that are not in use, which is no reason to keep the pod from it.
    if (hasCode(error, 'failedPrecondition')) return;
    throw error;
  }
  await mark(tools, claim, null, { capacity: { storage }, conditions: without(resizeConditions) });
  const message = `MountVolume.NodeExpandVolume succeeded for volume "${nameOf(order)}" ${tools.nodeName}`;
  for (const object of [pod, claim]) tools.events.event(object, 'Normal', 'FileSystemResizeSuccessful', message);
}

function hasOtherRequest({ spec, status }: PersistentVolumeClaim): boolean {
  const requested = spec.resources?.requests?.storage ?? '0';
  return bytesOf(requested) !== bytesOf(status.allocatedResources?.storage ?? requested);
}

function mark(
  { api }: VolumeTools,
  claim: PersistentVolumeClaim,
  state: string | null,
  more: PersistentVolumeClaim['status'] = {},
): Promise<PersistentVolumeClaim> {
  const status = { ...more, allocatedResourceStatuses: state && { storage: state } };
  const body = { metadata: { resourceVersion: claim.metadata.resourceVersion }, status };
  return api.patch(PersistentVolumeClaim, keyOf(claim), { type: 'merge', body }, { subresource: 'status' });
}
