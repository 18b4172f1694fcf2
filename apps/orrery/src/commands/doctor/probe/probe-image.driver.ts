import { buildImage, busyboxFiles, storeArchive } from '@orrery/container-runtime';
import { machineProgramFiles } from '@orrery/deploy';
import { findProgram } from '@orrery/runtime';
import { imageVolume, probeImage } from './probe-objects.ts';

/** From the busybox of the nodes' host, which every cluster with real containers needs, with its libraries if it has any. */
export async function storeProbeImage(archives: string): Promise<void> {
  const busybox = findProgram('busybox') ?? '';
  const [libraries, applets] = await Promise.all([machineProgramFiles(busybox), busyboxFiles(busybox)]);
  const files = { ...libraries, ...applets, [imageVolume]: { folderMode: 0o1777 } };
  const archive = buildImage({ reference: probeImage, files, volumes: [imageVolume], isCompressed: false });
  await storeArchive(archive, probeImage, archives);
}
