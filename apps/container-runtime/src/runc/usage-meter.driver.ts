import { join } from 'node:path';
import type { Clock, Milliseconds } from '@orrery/runtime';
import type { ContainerUsage } from '../cri-service/runtime-driver.ts';
import { type FolderSize, folderSize } from '../files/folder-size.driver.ts';
import { cgroupUsage } from './cgroups.driver.ts';
import type { ContainerBundle } from './container-bundle.driver.ts';

/** Counting a container's files costs far more than its cgroup's numbers. */
const sizeAgeMax: Milliseconds = 25_000;

/** What one container uses. */
export class UsageMeter {
  private cgroup: string | undefined;
  private counted: { readonly at: Milliseconds; readonly size: Promise<FolderSize> } | undefined;

  constructor(
    private readonly bundle: ContainerBundle,
    private readonly cgroupVersion: 1 | 2,
    private readonly clock: Clock,
  ) {}

  async read(): Promise<ContainerUsage> {
    const at = this.clock.monotonic();
    if (!this.counted || at - this.counted.at > sizeAgeMax)
      this.counted = { at, size: folderSize(join(this.bundle.folder, 'upper')) };
    const writableLayer = await this.counted.size;
    this.cgroup ??= (await this.bundle.cgroup()) || '/none';
    return { ...(await cgroupUsage(this.cgroup, this.cgroupVersion)), writableLayer };
  }
}
