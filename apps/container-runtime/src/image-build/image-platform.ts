import { hostArchitecture, type ImageConfig } from '../images/image-manifest.ts';

/** The archive has no image that a node could use. */
export class UnusableImageError extends Error {
  override readonly name = 'UnusableImageError';
  constructor(readonly reference: string) {
    const platform = `linux/${hostArchitecture}`;
    super(
      `${reference} is not loaded: its archive has neither an image for ${platform} nor a single other one for Linux; build or pull it with --platform ${platform}`,
    );
  }
}

/** A warning for an image of another platform. It may still run: the kernel may have an emulator, and a cross-built image may be labelled wrongly. */
export function platformWarning(
  reference: string,
  { os = 'linux', architecture = hostArchitecture }: Pick<ImageConfig, 'os' | 'architecture'>,
): string | undefined {
  const [own, theirs] = [`linux/${hostArchitecture}`, `${os || 'linux'}/${architecture || hostArchitecture}`];
  if (own === theirs) return undefined;
  return `${reference} is for ${theirs}, and the nodes are ${own}: unless the kernel has an emulator, as Docker Desktop's does, its containers fail with "exec format error"; build or pull it with --platform ${own}`;
}
