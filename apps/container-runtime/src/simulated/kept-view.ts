import type { statev1 } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';
import type { KeptFiles } from './kept-files.ts';

/**
 * One container's access to its node's `KeptFiles`. A restore replays the container's script, whose writes the volume already has. Until the replay has
 * caught up, the container therefore sees the volume as it was at its start, and changes only its own copy.
 */
export class KeptView {
  private replay: { readonly startedAt: Milliseconds; readonly writes: Map<string, Entry> } | undefined;
  /** Paths that only the replay has brought: earlier releases saved no volumes. */
  private readonly adopted = new Set<string>();

  constructor(
    private readonly files: KeptFiles,
    private readonly containerId: string,
  ) {}

  beginReplay(startedAt: Milliseconds): void {
    this.replay = { startedAt, writes: new Map() };
  }

  endReplay(): void {
    this.replay = undefined;
  }

  async read(path: string): Promise<Uint8Array | undefined> {
    const entry = (await this.entries(path)).get(path);
    return entry?.kind === 'file' ? entry.content : undefined;
  }

  /** `undefined` for what is no directory. */
  async list(path: string): Promise<string[] | undefined> {
    const entries = await this.entries(path);
    const names = [...entries].flatMap(([name, { kind }]) =>
      kind !== 'removed' && name.startsWith(`${path}/`) ? name.slice(path.length + 1).split('/', 1) : [],
    );
    return names.length > 0 || entries.get(path)?.kind === 'directory' ? names : undefined;
  }

  async write(path: string, kind: string, content: Uint8Array = new Uint8Array()): Promise<void> {
    const { replay } = this;
    if (replay) {
      const below = kind === 'removed' ? [...(await this.entries(path)).keys()] : [];
      for (const one of [path, ...below.filter((name) => name.startsWith(`${path}/`))])
        replay.writes.set(one, { kind, content });
      const isKnown = (name: string) => (name === path || name.startsWith(`${path}/`)) && !this.adopted.has(name);
      if ([...(await this.files.state(path)).keys()].some(isKnown)) return;
      this.adopted.add(path);
    }
    await this.files.write(this.containerId, path, kind, content);
  }

  private async entries(path: string): Promise<Map<string, Entry>> {
    const { replay, containerId } = this;
    if (!replay) return this.files.state(path);
    // A status has whole seconds.
    const wasThere = (write: statev1.ExecWrite) =>
      write.containerId !== containerId && write.timeMs < replay.startedAt + 1000;
    return new Map<string, Entry>([...(await this.files.state(path, wasThere)), ...replay.writes]);
  }
}

type Entry = Pick<statev1.ExecWrite, 'kind' | 'content'>;
