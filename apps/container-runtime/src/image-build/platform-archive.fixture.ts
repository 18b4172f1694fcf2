import { createHash } from 'node:crypto';
import { type TarMember, writeTar } from '@orrery/runtime/tar';
import { hostArchitecture, mediaTypes } from '../images/image-manifest.ts';

export const otherArchitecture = hostArchitecture === 'arm64' ? 'amd64' : 'arm64';

/** As the containerd store saves an image: an index with an attestation and the `held` architectures, whose user is their name. It also names the `absent` ones. */
export function platformArchive(
  reference: string,
  {
    held,
    absent = [],
    layers = [],
  }: { held: readonly string[]; absent?: readonly string[]; layers?: readonly Uint8Array[] },
): Uint8Array {
  const members: TarMember[] = [];
  const blob = (mediaType: string, value: object, isHeld = true) => {
    const content = value instanceof Uint8Array ? value : Buffer.from(JSON.stringify(value));
    const hex = createHash('sha256').update(content).digest('hex');
    if (isHeld) members.push({ path: `blobs/sha256/${hex}`, type: 'file', content });
    return { mediaType, digest: `sha256:${hex}`, size: content.length };
  };
  const described = layers.map((layer) => blob(mediaTypes.ociLayer, layer));
  const manifests = ['unknown', ...absent, ...held].map((architecture) => {
    const [platform, isHeld] = [
      { os: architecture === 'unknown' ? architecture : 'linux', architecture },
      !absent.includes(architecture),
    ];
    const rootfs = { type: 'layers', diff_ids: described.map(({ digest }) => digest) };
    const config = blob(mediaTypes.ociConfig, { ...platform, config: { User: architecture }, rootfs }, isHeld);
    return { ...blob(mediaTypes.ociManifest, { schemaVersion: 2, config, layers: described }, isHeld), platform };
  });
  const annotations = { 'io.containerd.image.name': reference };
  const top = {
    schemaVersion: 2,
    manifests: [{ ...blob(mediaTypes.ociIndex, { schemaVersion: 2, manifests }), annotations }],
  };
  return writeTar([...members, { path: 'index.json', type: 'file', content: Buffer.from(JSON.stringify(top)) }]);
}
