import type { Pod } from '@orrery/api/objects';
import { type Disk, formatTime, type Host } from '@orrery/runtime';
import { staticPodOf } from './static-pod-manifest.ts';

/** The pods in a folder of manifests. A file that turns bad is logged once, and its last good pod runs on. */
export class ManifestFolder {
  private files = new Map<string, { readonly text: string; readonly pod: Pod | undefined }>();

  constructor(
    private readonly disk: Disk,
    private readonly nodeName: string,
    private readonly host: Pick<Host, 'clock' | 'logger'>,
  ) {}

  async read(): Promise<Pod[]> {
    const files: typeof this.files = new Map();
    for (const file of (await this.disk.list('')).filter((name) => !name.startsWith('.'))) {
      const known = this.files.get(file);
      let text = '';
      try {
        text = Buffer.from((await this.disk.readFile(file)) ?? []).toString('utf8');
        files.set(
          file,
          known?.text === text
            ? known
            : { text, pod: staticPodOf(text, this.nodeName, formatTime(this.host.clock.now())) },
        );
      } catch (error) {
        if (known?.text !== text) this.host.logger.warn('static pod not read', { file, error });
        files.set(file, { text, pod: known?.pod });
      }
    }
    this.files = files;
    return [...files.values()].flatMap(({ pod }) => pod ?? []);
  }
}
