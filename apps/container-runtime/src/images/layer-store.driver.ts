import { createHash } from 'node:crypto';
import { lstat, mkdir, readdir, rename, rm, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { CriError } from '@orrery/cri';
import {
  findProgram,
  type Ids,
  type Logger,
  nodeProgram,
  type RunResult,
  type StreamingProcesses,
} from '@orrery/runtime';
import { exists } from '../files/exists.driver.ts';
import { runOnOverlay, unmount } from '../mounts/mounts.driver.ts';
import { SharedLayers } from './shared-layers.driver.ts';

/**
 * Unpacked layers, each in a folder named by all that lies below it. Names are short because a mount takes them all in one page of
 * memory. With `sharedFolder` they are links to the layers there, except those of earlier releases.
 */
export class LayerStore {
  private shared: SharedLayers | undefined;

  constructor(
    private readonly folder: string,
    private readonly ids: Ids,
    private readonly processes: StreamingProcesses,
    private readonly logger: Logger,
    private readonly sharedFolder?: string,
  ) {}

  /** Clears what a crash left half unpacked. */
  async start(): Promise<void> {
    await mkdir(this.folder, { recursive: true });
    for (const name of await readdir(this.folder)) {
      if (!name.startsWith('new-')) continue;
      await unmount(this.processes, join(this.folder, name, 'merged'));
      await rm(join(this.folder, name), { recursive: true });
    }
    if (this.sharedFolder === undefined) return;
    if (!findProgram('flock')) return this.logger.warn('layers are not shared with other nodes', { missing: 'flock' });
    this.shared = new SharedLayers(this.sharedFolder, this.folder, this.processes);
    await this.shared.start();
  }

  pathOf(chain: string): string {
    return join(this.folder, chain);
  }

  /** Whether the node has the layer, or now has it from another node. */
  async obtain(chain: string): Promise<boolean> {
    return (await exists(this.pathOf(chain))) || (await this.shared?.adopt(chain)) === true;
  }

  /** Unpacks the blob at that path on top of the layers `below`. Throws where its content is not what `diffId` says. */
  unpack(chain: string, below: readonly string[], blob: string, diffId: string): Promise<void> {
    const unpackTo = (path: string) => this.unpackTo(path, chain, below, blob, diffId);
    return this.shared ? this.shared.provide(chain, unpackTo) : unpackTo(this.pathOf(chain));
  }

  private async unpackTo(
    target: string,
    chain: string,
    below: readonly string[],
    blob: string,
    diffId: string,
  ): Promise<void> {
    const making = join(this.folder, `new-${this.ids.suffix(8)}`);
    const [upper, work, merged] = [join(making, 'upper'), join(making, 'work'), join(making, 'merged')];
    for (const path of [upper, work, merged]) await mkdir(path, { recursive: true });
    try {
      const lower = below.map((layer) => this.pathOf(layer));
      const { command, args } = nodeProgram(import.meta.url, 'unpack-layer');
      const { exitCode, stdout, stderr }: RunResult =
        below.length === 0
          ? await this.processes.run(command, [...args, blob, upper])
          : await runOnOverlay(this.processes, { lower, upper, work, target: merged }, [
              command,
              ...args,
              blob,
              merged,
              upper,
            ]);
      const problem = exitCode === 0 ? differenceOf(stdout, diffId) : stderr.trim() || `exit code ${exitCode}`;
      if (problem !== undefined) throw new CriError('unknown', `failed to extract layer ${diffId}: ${problem}`);
      if (stderr !== '') this.logger.warn('layer is not whole', { diffId, problem: stderr });
      await rename(upper, target).catch(async (error: NodeJS.ErrnoException) => {
        // A node on a file system of its own keeps the layer to itself.
        if (error.code === 'EXDEV') return rename(upper, this.pathOf(chain));
        // Somebody else was faster with the same layer.
        if (error.code !== 'ENOTEMPTY' && error.code !== 'EEXIST') throw error;
      });
    } finally {
      await rm(making, { recursive: true, force: true });
    }
  }

  async removeExcept(kept: ReadonlySet<string>): Promise<void> {
    for (const name of await readdir(this.folder)) {
      if (kept.has(name) || name.startsWith('new-')) continue;
      if ((await lstat(this.pathOf(name))).isSymbolicLink()) {
        await unlink(this.pathOf(name));
        continue;
      }
      // Under its own name, a layer that a crash left half removed would pass for whole.
      const going = join(this.folder, `new-${name}`);
      await rename(this.pathOf(name), going);
      await rm(going, { recursive: true, force: true });
    }
    await this.shared?.sweep(kept);
  }
}

/** Why what was unpacked is not the layer that the image names. */
function differenceOf(unpacked: string, diffId: string): string | undefined {
  return unpacked === diffId ? undefined : `wrong diff id, its content is ${unpacked}`;
}

/** The name of a layer with that uncompressed content on top of `below`. */
export function chainOf(below: string | undefined, diffId: string): string {
  return createHash('sha256')
    .update(`${below ?? ''} ${diffId}`)
    .digest('hex')
    .slice(0, 24);
}
