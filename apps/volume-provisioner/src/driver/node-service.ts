import { GrpcCode, GrpcError, type ServiceImplementation } from '@orrery/grpc/plugins';
import type { NodeDefinition } from '@orrery/proto/csi';
import { topologyKey } from '../volume-provisioner-config.ts';
import type { VolumeStore } from './volume-store.ts';

const capabilities = ['STAGE_UNSTAGE_VOLUME', 'GET_VOLUME_STATS', 'EXPAND_VOLUME', 'SINGLE_NODE_MULTI_WRITER'] as const;

/** CSI's Node service. What undoes a step succeeds also for a volume that is deleted. */
export function nodeService(store: VolumeStore): ServiceImplementation<NodeDefinition> {
  const { disk, nodeName } = store;
  const empty = () => ({});
  return {
    nodeGetInfo: async () => ({ nodeId: nodeName, accessibleTopology: { segments: { [topologyKey]: nodeName } } }),
    nodeGetCapabilities: async () => ({ capabilities: capabilities.map((type) => ({ rpc: { type } })) }),
    nodeStageVolume: ({ volumeId, stagingTargetPath, volumeCapability }) =>
      store
        .with(volumeId, (volume) =>
          disk.stage(volume, absolute(stagingTargetPath), volumeCapability?.mount?.mountFlags ?? []),
        )
        .then(empty),
    nodeUnstageVolume: ({ volumeId, stagingTargetPath }) =>
      store.withName(volumeId, (name) => disk.unstage(name, absolute(stagingTargetPath))).then(empty),
    nodePublishVolume: ({ volumeId, stagingTargetPath, targetPath, readonly }) =>
      store
        .with(volumeId, (volume) => disk.publish(volume, absolute(stagingTargetPath), absolute(targetPath), readonly))
        .then(empty),
    nodeUnpublishVolume: ({ volumeId, targetPath }) =>
      store.withName(volumeId, () => disk.unpublish(absolute(targetPath))).then(empty),
    nodeExpandVolume: ({ volumeId }) => store.with(volumeId, (volume) => disk.grow(volume)).then(empty),
    nodeGetVolumeStats: ({ volumeId, volumePath }) =>
      store.with(volumeId, async (volume) => ({ usage: await disk.usage(volume, absolute(volumePath)) })),
  };
}

function absolute(path: string): string {
  if (!path.startsWith('/')) throw new GrpcError(GrpcCode.invalidArgument, `"${path}" is no absolute path`);
  return path;
}
