import { buildImage, busyboxFiles, storeArchive } from '@orrery/container-runtime';
import type { ClusterLayout } from '../cluster-plan/cluster-layout.ts';
import { helloImages } from '../example-images/hello-images.ts';

/** The images of the example, from the machine's own busybox, so that the first session needs no registry. */
export async function ensureExampleImages(layout: ClusterLayout): Promise<void> {
  const files = await busyboxFiles();
  for (const recipe of helloImages(files)) await storeArchive(buildImage(recipe), recipe.reference, layout.archives);
}
