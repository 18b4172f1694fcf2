import { createReadStream, createWriteStream, lstatSync } from 'node:fs';
import { readdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { type Cri, containerStates } from '@orrery/cri';
import { formatTime, type Host } from '@orrery/runtime';

export interface LogPolicy {
  readonly bytesMax: number;
  /** Of one container, the present file included; at least 2. */
  readonly filesMax: number;
}

/** Moves logs that have grown too long aside, under upstream's names: `0.log.20260101-120000`, older ones with `.gz`. */
export class LogRotation {
  /** By running container. */
  private paths = new Map<string, string>();

  constructor(
    private readonly cri: Cri,
    private readonly policy: LogPolicy,
    private readonly host: Pick<Host, 'clock' | 'logger'>,
  ) {}

  /** One round over the running containers. */
  async rotateAll(): Promise<void> {
    const { containers } = await this.cri.listContainers({ filter: undefined });
    const known = this.paths;
    this.paths = new Map();
    for (const { id: containerId } of containers.filter(({ state }) => state === containerStates.running)) {
      try {
        const path =
          known.get(containerId) ??
          (await this.cri.containerStatus({ containerId, verbose: false })).status?.logPath ??
          '';
        this.paths.set(containerId, path);
        if (path) await this.rotate(containerId, path);
      } catch (error) {
        this.host.logger.warn('container log not rotated', { containerId, error });
      }
    }
  }

  private async rotate(containerId: string, path: string): Promise<void> {
    const file = lstatSync(path, { throwIfNoEntry: false });
    // cri-dockerd links to Docker's own file, which only Docker can rotate.
    if (file?.isSymbolicLink()) return;
    const size = file?.size;
    // An earlier kubelet was killed between the two steps below.
    if (size === undefined) await this.cri.reopenContainerLog({ containerId });
    if (size === undefined || size < this.policy.bytesMax) return;
    await this.makeRoom(path);
    const rotated = `${path}.${formatTime(this.host.clock.now()).replace(/[-:Z]/g, '').replace('T', '-')}`;
    await rename(path, rotated);
    await this.cri.reopenContainerLog({ containerId }).catch(async (error: unknown) => {
      await rename(rotated, path);
      throw error;
    });
  }

  private async makeRoom(path: string): Promise<void> {
    const all = (await readdir(dirname(path))).map((name) => join(dirname(path), name));
    const newestFirst = all
      .filter((file) => file.startsWith(`${path}.`))
      .sort()
      .reverse();
    for (const [at, file] of newestFirst.entries()) {
      const isKept = at < this.policy.filesMax - 2;
      if (isKept && file.endsWith('.gz')) continue;
      if (isKept)
        await pipeline(createReadStream(file), createGzip(), createWriteStream(`${file}.gz`, { mode: 0o640 }));
      await rm(file);
    }
  }
}
