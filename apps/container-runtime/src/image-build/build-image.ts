import { gzipSync } from 'node:zlib';
import { normalizeImageReference } from '@orrery/cri';
import { type TarMember, writeTar } from '@orrery/runtime/tar';
import {
  blobPath,
  type Descriptor,
  digestOf,
  hostArchitecture,
  type ImageConfig,
  type ImageIndex,
  type ImageManifest,
  mediaTypes,
} from '../images/image-manifest.ts';

/** What an image is to hold and to run. */
export interface ImageRecipe {
  /** `registry/repository:tag`, short forms as Docker reads them. */
  readonly reference: string;
  /** Path in the image → content. Folders on the way come by themselves. */
  readonly files: Readonly<Record<string, ImageFile>>;
  /** Layers below that of `files`, the lowest first. */
  readonly baseLayers?: readonly ImageRecipe['files'][];
  readonly labels?: Readonly<Record<string, string>>;
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly workingDir?: string;
  readonly user?: string;
  readonly stopSignal?: string;
  /** Paths, as a Dockerfile's `VOLUME`. */
  readonly volumes?: readonly string[];
  /** `false` builds and unpacks several times as fast. Default `true`. */
  readonly isCompressed?: boolean;
}

export type ImageFile =
  | { readonly content: Uint8Array | string; readonly mode?: number }
  | { readonly symlinkTo: string }
  | { readonly folderMode: number };

interface Layer {
  readonly descriptor: Descriptor;
  readonly diffId: string;
}

/** An OCI image layout as a tar archive; the same recipe gives the same bytes. */
export function buildImage(recipe: ImageRecipe): Uint8Array {
  return buildImages([recipe]);
}

/** One archive of several images, which `docker load` reads too. Recipes that name the same object of files share that layer. */
export function buildImages(recipes: readonly ImageRecipe[]): Uint8Array {
  const layout = new ImageLayout();
  for (const recipe of recipes) layout.add(recipe);
  return layout.archive();
}

class ImageLayout {
  private readonly blobs = new Map<string, Uint8Array>();
  private readonly layers = new Map<ImageRecipe['files'], Layer>();
  private readonly manifests: Descriptor[] = [];
  private readonly dockerManifests: object[] = [];

  add(recipe: ImageRecipe): void {
    const name = normalizeImageReference(recipe.reference);
    const packed = [...(recipe.baseLayers ?? []), recipe.files].map((files) => this.layer(files, recipe));
    const layers = packed.map(({ descriptor }) => descriptor);
    const config = this.blob(mediaTypes.ociConfig, encodeJson(imageConfig(recipe, packed)));
    const manifest: ImageManifest = { schemaVersion: 2, mediaType: mediaTypes.ociManifest, config, layers };
    this.manifests.push({
      ...this.blob(mediaTypes.ociManifest, encodeJson(manifest)),
      platform: { os: 'linux', architecture: hostArchitecture },
      annotations: { 'org.opencontainers.image.ref.name': name },
    });
    this.dockerManifests.push({ Config: blobPath(config), RepoTags: [name], Layers: layers.map(blobPath) });
  }

  archive(): Uint8Array {
    const index: ImageIndex = { schemaVersion: 2, mediaType: mediaTypes.ociIndex, manifests: this.manifests };
    return writeTar([
      { path: 'oci-layout', type: 'file', content: encodeJson({ imageLayoutVersion: '1.0.0' }) },
      { path: 'index.json', type: 'file', content: encodeJson(index) },
      { path: 'manifest.json', type: 'file', content: encodeJson(this.dockerManifests) },
      { path: 'blobs/', type: 'directory' },
      { path: 'blobs/sha256/', type: 'directory' },
      ...[...this.blobs].map(([path, content]): TarMember => ({ path, type: 'file', content })),
    ]);
  }

  private layer(files: ImageRecipe['files'], { isCompressed = true }: ImageRecipe): Layer {
    const known = this.layers.get(files);
    if (known) return known;
    const tar = writeTar(layerMembers(files));
    const descriptor = isCompressed
      ? this.blob(mediaTypes.ociLayerGzip, gzipSync(tar))
      : this.blob(mediaTypes.ociLayer, tar);
    const layer = { descriptor, diffId: isCompressed ? digestOf(tar) : descriptor.digest };
    this.layers.set(files, layer);
    return layer;
  }

  private blob(mediaType: string, content: Uint8Array): Descriptor {
    const descriptor = { mediaType, digest: digestOf(content), size: content.length };
    this.blobs.set(blobPath(descriptor), content);
    return descriptor;
  }
}

function layerMembers(files: ImageRecipe['files']): TarMember[] {
  const members = new Map<string, TarMember>();
  for (const folder of ['etc', 'tmp', 'root', 'proc', 'sys', 'dev', 'var'])
    members.set(`${folder}/`, { path: `${folder}/`, type: 'directory', mode: folder === 'tmp' ? 0o1777 : 0o755 });
  for (const [name, file] of Object.entries(files).sort(([a], [b]) => (a < b ? -1 : 1))) {
    const path = name.replace(/^\/+/, '');
    const parts = path.split('/').slice(0, -1);
    for (let depth = 1; depth <= parts.length; depth++) {
      const folder = `${parts.slice(0, depth).join('/')}/`;
      if (!members.has(folder)) members.set(folder, { path: folder, type: 'directory' });
    }
    const member = memberOf(path, file);
    members.set(member.path, member);
  }
  return [...members.values()];
}

function memberOf(path: string, file: ImageFile): TarMember {
  if ('symlinkTo' in file) return { path, type: 'symlink', mode: 0o777, linkTarget: file.symlinkTo };
  if ('folderMode' in file) return { path: `${path}/`, type: 'directory', mode: file.folderMode };
  return { path, type: 'file', mode: file.mode ?? 0o644, content: Buffer.from(file.content) };
}

function imageConfig(recipe: ImageRecipe, layers: readonly Layer[]): ImageConfig {
  const env = { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', ...recipe.env };
  return {
    architecture: hostArchitecture,
    os: 'linux',
    config: {
      Env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
      ...(recipe.entrypoint && { Entrypoint: recipe.entrypoint }),
      ...(recipe.command && { Cmd: recipe.command }),
      ...(recipe.workingDir !== undefined && { WorkingDir: recipe.workingDir }),
      ...(recipe.user !== undefined && { User: recipe.user }),
      ...(recipe.stopSignal !== undefined && { StopSignal: recipe.stopSignal }),
      ...(recipe.volumes && { Volumes: Object.fromEntries(recipe.volumes.map((path) => [path, {}])) }),
      ...(recipe.labels && { Labels: recipe.labels }),
    },
    rootfs: { type: 'layers', diff_ids: layers.map(({ diffId }) => diffId) },
  };
}

function encodeJson(value: unknown): Uint8Array {
  return Buffer.from(JSON.stringify(value));
}
