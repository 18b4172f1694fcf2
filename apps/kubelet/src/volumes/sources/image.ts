import type { Container } from '@orrery/api/objects';
import type { ImageState } from '../../images/image-puller.ts';
import type { ReadyVolumes, VolumePlugin } from '../volume-plugin.ts';

/** The files of an image. The runtime mounts them; the pull waits for the pod's sandbox, and its failures are those of a container. */
export function imagePlugin(): VolumePlugin {
  return {
    name: 'kubernetes.io/image',
    matches: ({ volume }) => volume.image !== undefined,
    setUp: async ({ volume: { image } }) => ({
      kind: 'image',
      reference: image?.reference ?? '',
      pullPolicy: image?.pullPolicy,
    }),
  };
}

/** Takes the next step for the images that a container mounts, and then for its own. `ready` is said of its own, when all are there. */
export async function prepareImages(
  container: Container,
  volumes: ReadyVolumes,
  prepare: (container: Container) => Promise<ImageState>,
): Promise<ImageState> {
  for (const { name } of container.volumeMounts ?? []) {
    const volume = volumes.get(name);
    if (volume?.kind !== 'image' || volume.imageRef !== undefined) continue;
    const state = await prepare({ name: container.name, image: volume.reference, imagePullPolicy: volume.pullPolicy });
    if (state.kind !== 'ready') return state;
    volume.imageRef = state.imageRef;
  }
  return prepare(container);
}
