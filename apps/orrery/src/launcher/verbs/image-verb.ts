import type { ClusterLauncher } from '@orrery/cluster';
import { type Cri, imageAnnotations } from '@orrery/cri';
import { ImageSpec } from '@orrery/proto/cri';
import { handOver } from '../../data-directory/folder-owner.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import type { ImageChange } from '../../nodes/images/image-ledger.driver.ts';
import { ImageReceiver } from '../../nodes/images/image-receiver.ts';
import type { NodeImage, NodeImageRequest } from '../../nodes/images/node-images.ts';
import type { RunningCluster } from '../running-cluster.driver.ts';

/** Passes a request of `orrery image` on to a node's container runtime. */
export async function imageVerb({ realRuntimes }: ClusterLauncher, request: NodeImageRequest): Promise<unknown> {
  if (request.kind === 'nodes') return [...realRuntimes.keys()];
  const cri = await realRuntimes.get(request.node)?.connect();
  if (!cri) throw new Error(`${request.node} is no node with real containers`);
  try {
    if (request.kind === 'list') return await listImages(cri);
    const marked = (annotation: string) =>
      ImageSpec.fromPartial({ image: request.image, annotations: { [annotation]: 'true' } });
    if (request.kind === 'remove') return await cri.removeImage({ image: marked(imageAnnotations.untag) });
    return await cri.pullImage({
      image: marked(imageAnnotations.loadedOnly),
      auth: undefined,
      sandboxConfig: undefined,
    });
  } finally {
    cri.close();
  }
}

/** Takes the images that servers send, and has this host's container runtime follow. */
export function imageReceiver({ launcher, layout, host, ready, started }: RunningCluster): ImageReceiver {
  const { root, archives } = layout;
  const follow = async ({ reference: image, isRemoved }: ImageChange): Promise<void> => {
    const { runtimeSocket } = readRecord(root).resolved ?? {};
    if (runtimeSocket && !isRemoved) {
      const { loadImages } = await import('../../nodes/external-runtime/runtime-images.driver.ts');
      await loadImages(runtimeSocket, archives, [image]);
    }
    for (const node of launcher.realRuntimes.keys())
      await imageVerb(launcher, { kind: isRemoved ? 'remove' : 'unpack', node, image });
  };
  let deferred = ready.promise;
  return new ImageReceiver(root, async (change) => {
    handOver(root);
    if (started.isReached) return follow(change);
    // The sender does not wait for a host that is starting.
    deferred = deferred
      .then(() => follow(change))
      .catch((error: unknown) =>
        host.logger.warn('image not passed to the runtime', { image: change.reference, error }),
      );
  });
}

async function listImages(cri: Cri): Promise<NodeImage[]> {
  return (await cri.listImages({ filter: undefined })).images.map(({ id, repoTags, repoDigests, size }) => ({
    id,
    references: repoTags.length > 0 ? repoTags : repoDigests,
    sizeBytes: Number(size),
  }));
}
