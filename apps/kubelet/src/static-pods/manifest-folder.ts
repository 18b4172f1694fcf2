import type { Pod } from '@orrery/api/objects';
import { readYamlDocuments } from '@orrery/api/yaml';
import { type Disk, formatTime, type Host, orElse } from '@orrery/runtime';
import { staticPodOf } from './static-pod-manifest.ts';

/** The pods in a folder of manifests. A file that turns bad is logged once, and its last good pod runs on. */
export class ManifestFolder {
  private files = new Map<string, { readonly bytes: Uint8Array; readonly pod: Pod | undefined }>();

  constructor(
    private readonly disk: Disk,
    private readonly nodeName: string,
    private readonly host: Pick<Host, 'clock' | 'logger'>,
  ) {}

  async read(): Promise<Pod[]> {
    const files: typeof this.files = new Map();
    for (const file of (await this.disk.list('')).filter((name) => !name.startsWith('.'))) {
      const known = this.files.get(file);
      let bytes: Uint8Array = new Uint8Array(0);
      const isKnown = () => known !== undefined && Buffer.compare(known.bytes, bytes) === 0;
      try {
        bytes = (await this.disk.readFile(file)) ?? bytes;
        files.set(file, { bytes, pod: isKnown() ? known?.pod : this.podOf(file, bytes) });
      } catch (error) {
        if (!isKnown()) this.host.logger.warn('static pod not read', { file, error });
        files.set(file, { bytes, pod: known?.pod });
      }
    }
    this.files = files;
    return [...files.values()].flatMap(({ pod }) => pod ?? []);
  }

  private podOf(file: string, bytes: Uint8Array): Pod {
    const pod = staticPodOf(bytes, this.nodeName, formatTime(this.host.clock.now()));
    // Upstream's kubelet drops them without a word.
    if (hasMoreDocuments(bytes)) this.host.logger.warn('only the first document of a static pod file counts', { file });
    return pod;
  }
}

/** The first document must be valid. */
function hasMoreDocuments(bytes: Uint8Array): boolean {
  return orElse(() => readYamlDocuments(bytes).length > 1, true);
}
