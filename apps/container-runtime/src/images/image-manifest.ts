import { hash } from 'node:crypto';
import { CriError } from '@orrery/cri';

const nestedIndexesMax = 8;

/** What points at a blob. */
export interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  /** Of a foreign layer, which its registry may lack. */
  readonly urls?: readonly string[];
  readonly platform?: { readonly os: string; readonly architecture: string; readonly variant?: string };
  readonly annotations?: Readonly<Record<string, string>>;
}

/** An image for one platform; OCI's and Docker's form have these fields in common. */
export interface ImageManifest {
  readonly schemaVersion: 2;
  readonly mediaType?: string;
  readonly config: Descriptor;
  readonly layers: readonly Descriptor[];
}

/** One reference, several platforms. */
export interface ImageIndex {
  readonly schemaVersion: 2;
  readonly mediaType?: string;
  readonly manifests: readonly Descriptor[];
}

/** What an image says about the processes that run in it. */
export interface ImageConfig {
  readonly architecture?: string;
  readonly os?: string;
  readonly config?: {
    readonly User?: string;
    readonly Env?: readonly string[];
    readonly Entrypoint?: readonly string[] | null;
    readonly Cmd?: readonly string[] | null;
    readonly WorkingDir?: string;
    readonly StopSignal?: string;
    /** The keys are the paths of the Dockerfile's `VOLUME`s. */
    readonly Volumes?: Readonly<Record<string, object>> | null;
    readonly Labels?: Readonly<Record<string, string>>;
  };
  readonly rootfs: { readonly type: 'layers'; readonly diff_ids: readonly string[] };
}

export const mediaTypes = {
  ociManifest: 'application/vnd.oci.image.manifest.v1+json',
  ociIndex: 'application/vnd.oci.image.index.v1+json',
  ociConfig: 'application/vnd.oci.image.config.v1+json',
  ociLayer: 'application/vnd.oci.image.layer.v1.tar',
  ociLayerGzip: 'application/vnd.oci.image.layer.v1.tar+gzip',
  dockerManifest: 'application/vnd.docker.distribution.manifest.v2+json',
  dockerManifestList: 'application/vnd.docker.distribution.manifest.list.v2+json',
} as const;

/** As images name it. */
export const hostArchitecture: string = process.arch === 'x64' ? 'amd64' : process.arch;

type ReadManifest = (digest: string) => Promise<ImageManifest | ImageIndex>;

/** The manifest for this machine. `digest`: of that manifest or of its index. */
export async function findManifest(
  digest: string,
  read: ReadManifest,
  depth = 0,
): Promise<{ digest: string; document: ImageManifest }> {
  const document = await read(digest);
  if (!isIndex(document)) return { digest, document };
  const chosen = chooseManifest(document, hostArchitecture);
  if (!chosen) throw new CriError('notFound', 'no match for platform in manifest: not found');
  if (depth === nestedIndexesMax) throw new CriError('unknown', `more than ${nestedIndexesMax} nested indexes`);
  return findManifest(chosen.digest, read, depth + 1);
}

/**
 * The same for a loaded image. Where its archive has none for this machine and one for another, that counts, as it does without an index. The index of
 * `docker save` also names attestations, and platforms that the engine has not pulled.
 */
export function findLoadedManifest(digest: string, read: ReadManifest): ReturnType<typeof findManifest> {
  return findManifest(digest, read).catch(async (error: unknown) => {
    const [only, second] = await linuxManifests(digest, read);
    if (only && !second) return only;
    throw error;
  });
}

/** Those that can be read. */
async function linuxManifests(
  digest: string,
  read: ReadManifest,
  depth = 0,
): Promise<{ digest: string; document: ImageManifest }[]> {
  const document = await read(digest).catch(() => undefined);
  if (!document || !isIndex(document)) return document ? [{ digest, document }] : [];
  const found = [];
  for (const { platform, digest: below } of depth < nestedIndexesMax ? document.manifests : []) {
    if ((platform?.os ?? 'linux') === 'linux') found.push(...(await linuxManifests(below, read, depth + 1)));
    if (found.length > 1) break;
  }
  return found;
}

/** In bytes, as its source stores it. */
export function sizeOf({ config, layers }: ImageManifest): number {
  return layers.reduce((sum, { size }) => sum + size, config.size);
}

function isIndex(document: ImageManifest | ImageIndex): document is ImageIndex {
  return 'manifests' in document;
}

/** The manifest of an index for this machine: Linux on `architecture`; one without a platform will do. */
function chooseManifest(index: ImageIndex, architecture: string): Descriptor | undefined {
  const fitting = index.manifests.filter(
    ({ platform }) => platform?.os === 'linux' && platform.architecture === architecture,
  );
  // Every CPU runs the baseline variant.
  return (
    fitting.find(({ platform }) => ['', 'v1', 'v8'].includes(platform?.variant ?? '')) ??
    fitting[0] ??
    index.manifests.find(({ platform }) => platform === undefined)
  );
}

export function digestOf(bytes: Uint8Array): string {
  return `sha256:${hash('sha256', bytes)}`;
}

export function blobPath({ digest }: Descriptor): string {
  return `blobs/${digest.replace(':', '/')}`;
}
