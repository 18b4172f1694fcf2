import { hash } from 'node:crypto';
import { statev1 } from '@orrery/proto';
import { type Host, Turns } from '@orrery/runtime';
import { execWritesFolders } from '@orrery/service';
import { NotUnderstood } from './shell/shell-world.ts';

/** A replayed script reads what was there when its container started, which later containers may have replaced. */
const writersOfPathMax = 4;
/** Of one volume. Beyond them its history goes first, and then a write is not understood. */
const writesMax = 1024;
const bytesMax = 4 * 1024 * 1024;

const { current, restored } = execWritesFolders;

/**
 * What simulated containers have written to the PVs and hostPaths of one node, by the path on the node. Each volume has a file beside those of
 * `ExecWrites`, and in their format, so snapshots include it. Nothing is cached, because a restore replaces those files.
 */
export class KeptFiles {
  private readonly turns = new Turns();

  constructor(
    private readonly host: Pick<Host, 'disk' | 'clock'>,
    private readonly node: string,
  ) {}

  /** The last write of each path of the volume that has `path`, among those that `counts`. */
  async state(
    path: string,
    counts: (write: statev1.ExecWrite) => boolean = () => true,
  ): Promise<Map<string, statev1.ExecWrite>> {
    const name = this.nameOf(path);
    return latest((await this.turns.take(name, () => this.load(name))).filter(counts));
  }

  /** `removed` also covers all below `path`. Throws `NotUnderstood` when the volume is full. */
  write(containerId: string, path: string, kind: string, content: Uint8Array = new Uint8Array()): Promise<void> {
    const name = this.nameOf(path);
    return this.turns.take(name, async () => {
      const { disk, clock } = this.host;
      let writes = await this.load(name);
      const below = kind === 'removed' ? [...latest(writes).keys()].filter((one) => one.startsWith(`${path}/`)) : [];
      const timeMs = Math.floor(clock.now());
      for (const one of [path, ...below])
        writes = withWrite(writes, { container: '', containerId, timeMs, path: one, kind, content, isInVolume: true });
      if (!fits(writes)) writes = [...latest(writes).values()].filter((write) => write.kind !== 'removed');
      if (!fits(writes)) throw new NotUnderstood('a full volume');
      await disk.writeFile(`${current}/${name}`, statev1.ExecWrites.encode({ writes }).finish());
      await disk.remove(`${restored}/${name}`);
    });
  }

  private async load(name: string): Promise<statev1.ExecWrite[]> {
    const { disk } = this.host;
    const bytes = (await disk.readFile(`${current}/${name}`)) ?? (await disk.readFile(`${restored}/${name}`));
    return bytes ? statev1.ExecWrites.decode(bytes).writes : [];
  }

  /** A snapshot has one file of each name, whatever its node. hostPaths may overlap, so they count as one volume. */
  private nameOf(path: string): string {
    const [volume = ''] = /^\/persistent-volumes\/[^/]+/.exec(path) ?? [];
    return `volume-${hash('sha256', `${this.node} ${volume}`).slice(0, 32)}`;
  }
}

function latest(writes: readonly statev1.ExecWrite[]): Map<string, statev1.ExecWrite> {
  return new Map(writes.map((write) => [write.path, write]));
}

function withWrite(writes: readonly statev1.ExecWrite[], write: statev1.ExecWrite): statev1.ExecWrite[] {
  const ofPath = writes.filter(({ path }) => path === write.path);
  const kept = ofPath.filter(({ containerId }) => containerId !== write.containerId).slice(1 - writersOfPathMax);
  return [...writes.filter(({ path }) => path !== write.path), ...kept, write];
}

function fits(writes: readonly statev1.ExecWrite[]): boolean {
  return writes.length <= writesMax && writes.reduce((bytes, { content }) => bytes + content.length, 0) <= bytesMax;
}
