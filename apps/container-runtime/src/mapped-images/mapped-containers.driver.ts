import { chmod, mkdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { CriError } from '@orrery/cri';
import type { SandboxRecord } from '../cri-service/records.ts';
import type { ContainerPlan } from '../cri-service/runtime-driver.ts';
import type { ImageStore, UnpackedImage } from '../images/image-store.driver.ts';
import type { LocalPods } from '../local-pods/local-pods.ts';
import type { BinaryOrder } from './lay-binary.driver.ts';
import { emptyImage, MappedImages } from './mapped-images.ts';

/** Chooses the files of a node's real containers: those of the image, and a local binary where the image is mapped. */
export class MappedContainers {
  readonly images: MappedImages;

  constructor(
    private readonly store: ImageStore,
    private readonly localPods: LocalPods | undefined,
  ) {
    this.images = new MappedImages(
      store,
      (image) => localPods?.isMapped(image) === true,
      (image) => localPods?.isSupervised(image) === true,
    );
  }

  /** `folder` is the container's. Throws `CriError`. */
  async contentOf(
    { id, config }: ContainerPlan,
    sandbox: SandboxRecord,
    folder: string,
  ): Promise<UnpackedImage & { readonly binary?: BinaryOrder }> {
    const { image = '', userSpecifiedImage: reference = '' } = config.image ?? {};
    if (!this.localPods?.isMapped(reference)) return this.store.unpacked(image, id);
    const build = await this.localPods.currentBuild(reference).catch((cause: Error) => {
      throw new CriError('unknown', cause.message, { cause });
    });
    const { namespace = '', name: pod = '' } = sandbox.config.metadata ?? {};
    await this.localPods.inImages.add(
      id,
      { namespace, pod, container: config.metadata?.name ?? '', build },
      sandbox.config.hostname,
    );
    if (image !== emptyImage.id)
      return { ...(await this.store.unpacked(image, id)), binary: { build, whyMissing: undefined } };
    const layer = join(folder, 'layers', 'empty');
    await mkdir(join(layer, 'tmp'), { recursive: true });
    await chmod(join(layer, 'tmp'), 0o1777);
    const process = { User: emptyImage.user, Entrypoint: [`/${basename(build.mapping.command[0] ?? '')}`] };
    return {
      image: emptyImage,
      config: { config: process, rootfs: { type: 'layers', diff_ids: [] } },
      layers: [layer],
      binary: { build, whyMissing: this.images.whyMissing(reference) ?? 'the image was not found' },
    };
  }
}
