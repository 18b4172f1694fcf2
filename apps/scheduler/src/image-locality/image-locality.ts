import type { Pod } from '@orrery/api/objects';
import type { NodeInfo } from '../cluster-cache/node-info.ts';
import { NodeTally } from '../cluster-cache/node-tally.ts';
import { type Plugin, scoreMax } from '../framework/plugin.ts';

const mebibyte = 1024 * 1024;
/** Below this an image is as good as absent; above the most for each container it makes no more difference. */
const sizeMin = 23 * mebibyte;
const sizeMaxPerContainer = 1000 * mebibyte;

/** Prefers nodes that have the pod's images already, weighted by how widely an image is spread so that no node becomes a magnet. */
export function createImageLocality(): Plugin {
  const nodesWith = new Map<string, number>();
  const tally = new NodeTally<NodeInfo['images']>({
    isAboutNodesOnly: true,
    of: ({ images }) => images,
    count: (images, sign) => {
      for (const name of images.keys()) {
        const count = (nodesWith.get(name) ?? 0) + sign;
        if (count > 0) nodesWith.set(name, count);
        else nodesWith.delete(name);
      }
    },
  });
  return {
    name: 'ImageLocality',
    weight: 1,
    consider({ pod }, nodes) {
      tally.update(nodes);
      const known = imagesOf(pod).flatMap((name) => {
        const count = nodesWith.get(name);
        return count === undefined ? [] : [{ name, spread: count / nodes.length }];
      });
      if (known.length === 0) return undefined;
      const sizeMax = sizeMaxPerContainer * (pod.spec.containers.length + (pod.spec.initContainers ?? []).length);
      return {
        score: ({ images }) => {
          let size = 0;
          for (const { name, spread } of known) size += Math.trunc((images.get(name) ?? 0) * spread);
          const bounded = Math.min(Math.max(size, sizeMin), sizeMax);
          return Math.floor((scoreMax * (bounded - sizeMin)) / (sizeMax - sizeMin));
        },
      };
    },
  };
}

/** Of containers and of volumes that are images. */
function imagesOf({ spec }: Pod): string[] {
  const { containers, initContainers = [], volumes = [] } = spec;
  return [
    ...[...initContainers, ...containers].map(({ image }) => image),
    ...volumes.map(({ image }) => image?.reference),
  ].flatMap((name) => (name ? [normalizedImage(name)] : []));
}

/** An image without a tag means `latest`. */
function normalizedImage(image: string): string {
  return image.lastIndexOf(':') <= image.lastIndexOf('/') ? `${image}:latest` : image;
}
