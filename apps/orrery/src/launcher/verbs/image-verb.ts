import type { ClusterLauncher } from '@orrery/cluster';
import { type Cri, imageAnnotations } from '@orrery/cri';
import { ImageSpec } from '@orrery/proto/cri';
import type { NodeImage, NodeImageRequest } from '../../image/node-images.ts';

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

async function listImages(cri: Cri): Promise<NodeImage[]> {
  return (await cri.listImages({ filter: undefined })).images.map(({ id, repoTags, repoDigests, size }) => ({
    id,
    references: repoTags.length > 0 ? repoTags : repoDigests,
    sizeBytes: Number(size),
  }));
}
