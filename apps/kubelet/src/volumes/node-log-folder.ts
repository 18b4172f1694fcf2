import { posix } from 'node:path';
import type { VolumeDriver } from './volume-driver.ts';

const standardLogs = '/var/log';

/** Where log shippers expect the pods' log directories, and where the links in `/var/log/containers` point. */
export const standardPodLogs = `${standardLogs}/pods`;

interface LogVolume {
  readonly path: string;
  readonly below?: { readonly name: string; readonly path: string };
}

/**
 * A node's `/var/log`. Nodes that share a host cannot all use the host's, so each has its own in the kubelet's directory, and the pods' logs are
 * mounted over its `pods`. A kubelet whose pods log to `/var/log/pods` has the host to itself.
 */
export class NodeLogFolder {
  readonly root: string;
  readonly containers: string;

  constructor(
    kubeletFolder: string,
    readonly pods: string,
  ) {
    this.root = pods === standardPodLogs ? standardLogs : `${kubeletFolder}/var-log`;
    this.containers = `${this.root}/containers`;
  }

  /** Where a path below the node's `/var/log` is on the host; undefined for any other path. */
  pathOf(named: string): string | undefined {
    const path = posix.resolve('/', named);
    if (isIn(path, standardPodLogs)) return this.pods + path.slice(standardPodLogs.length);
    return isIn(path, standardLogs) ? this.root + path.slice(standardLogs.length) : undefined;
  }

  /** What a `hostPath` in `/var/log` mounts; undefined for any other, and for what only the host has there, such as `/var/log/journal`. */
  async volumeOf(named: string, driver: VolumeDriver): Promise<LogVolume | undefined> {
    const path = this.pathOf(named);
    if (path === undefined || this.root === standardLogs) return undefined;
    // A read-only mount cannot make its own mount point.
    for (const folder of [this.pods, this.containers, `${this.root}/pods`]) await driver.makeFolder(folder);
    if (path === this.root) return { path, below: { name: 'pods', path: this.pods } };
    const isOwn = isIn(path, this.pods) || isIn(path, this.containers) || (await driver.kindOf(path)) !== 'missing';
    return isOwn || driver.locateOwn || (await driver.kindOf(named)) === 'missing' ? { path } : undefined;
  }
}

function isIn(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}
