import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path/posix';
import { normalizeImageReference } from '@orrery/cri';
import { readTar } from '@orrery/runtime/tar';
import { type Descriptor, digestOf, type ImageIndex, type ImageManifest, mediaTypes } from './image-manifest.ts';

/** JSON documents beyond this are none of an image. */
const documentBytesMax = 4 * 1024 * 1024;

/** Where a member's content is in the uncompressed archive, in bytes. */
export interface Extent {
  readonly offset: number;
  readonly size: number;
}

/** An archive's images: full reference → the digest of its manifest, and where the blobs are. */
export interface ArchiveContents {
  readonly references: ReadonlyMap<string, string>;
  /** Made up for a docker archive, which has no manifests. */
  readonly documents: ReadonlyMap<string, Uint8Array>;
  /** By digest. */
  readonly members: ReadonlyMap<string, Extent>;
}

/** Has to read all of a member's content, after which its digest is known. */
type MemberSink = (content: AsyncIterable<Uint8Array>, digest: () => string) => Promise<void>;

const discard: MemberSink = async (content) => {
  for await (const _ of content);
};

/** Reads and hashes a whole uncompressed archive, in one pass. */
export async function readArchive(tar: AsyncIterable<Uint8Array>, sink = discard): Promise<ArchiveContents> {
  const members = new Map<string, Extent>();
  const digests = new Map<string, { digest: string; size: number }>();
  const documents = new Map<string, Buffer>();
  const links = new Map<string, string>();
  for await (const entry of readTar(tar)) {
    const name = entry.path.replace(/^\.\//, '');
    if (entry.type === 'symlink') links.set(name, join(dirname(name), entry.linkTarget));
    if (entry.type !== 'file') continue;
    const hash = createHash('sha256');
    const kept: Uint8Array[] = [];
    async function* hashed(): AsyncGenerator<Uint8Array> {
      for await (const chunk of entry.content) {
        hash.update(chunk);
        if (/\.json$/.test(name) && entry.size <= documentBytesMax) kept.push(chunk);
        yield chunk;
      }
    }
    const digestSoFar = () => `sha256:${hash.copy().digest('hex')}`;
    await sink(hashed(), digestSoFar);
    const digest = digestSoFar();
    members.set(digest, { offset: entry.offset, size: entry.size });
    digests.set(name, { digest, size: entry.size });
    if (kept.length > 0) documents.set(name, Buffer.concat(kept));
  }
  // `docker save` writes a layer that occurs twice as a link to the first.
  for (const [name, target] of links) {
    const linked = digests.get(target);
    if (linked) digests.set(name, linked);
  }
  const index = documents.get('index.json');
  if (index) return { ...fromLayout(JSON.parse(index.toString()) as ImageIndex), members };
  const manifest = documents.get('manifest.json');
  if (manifest) return { ...fromDockerSave(JSON.parse(manifest.toString()) as DockerSaveEntry[], digests), members };
  return { references: new Map(), documents: new Map(), members };
}

function fromLayout(index: ImageIndex): Pick<ArchiveContents, 'references' | 'documents'> {
  const references = new Map<string, string>();
  for (const { digest, annotations = {} } of index.manifests) {
    const name = annotations['io.containerd.image.name'] ?? annotations['org.opencontainers.image.ref.name'];
    if (name) references.set(normalizeImageReference(name), digest);
  }
  return { references, documents: new Map() };
}

interface DockerSaveEntry {
  readonly Config: string;
  readonly RepoTags: readonly string[] | null;
  readonly Layers: readonly string[];
}

function fromDockerSave(
  entries: readonly DockerSaveEntry[],
  digests: ReadonlyMap<string, { digest: string; size: number }>,
): Pick<ArchiveContents, 'references' | 'documents'> {
  const references = new Map<string, string>();
  const documents = new Map<string, Uint8Array>();
  const describe = (member: string, mediaType: string): Descriptor => ({
    mediaType,
    ...(digests.get(member) ?? { digest: '', size: 0 }),
  });
  for (const entry of entries) {
    const manifest: ImageManifest = {
      schemaVersion: 2,
      mediaType: mediaTypes.ociManifest,
      config: describe(entry.Config, mediaTypes.ociConfig),
      layers: entry.Layers.map((layer) => describe(layer, mediaTypes.ociLayer)),
    };
    const bytes = Buffer.from(JSON.stringify(manifest));
    const digest = digestOf(bytes);
    documents.set(digest, bytes);
    for (const tag of entry.RepoTags ?? []) references.set(normalizeImageReference(tag), digest);
  }
  return { references, documents };
}
