import { resolve } from 'node:path';
import type { ClusterSpec } from '@orrery/cluster/basics';
import type { SnapshotVault } from '@orrery/control';
import { MemoryLogger, systemHost } from '@orrery/runtime';

const loggedMax = 100;

/** For the snapshots of a cluster with this specification; `undefined` where it encrypts nothing. Each use reads the file, whose keys may have changed. */
export function snapshotVault({
  encryptionProviderConfig: file,
}: Pick<ClusterSpec, 'encryptionProviderConfig'>): SnapshotVault | undefined {
  if (!file) return undefined;
  const config =
    typeof file === 'string' ? { path: resolve(file) } : { path: 'encryptionProviderConfig', configuration: file };
  const transform =
    (direction: keyof SnapshotVault): SnapshotVault[typeof direction] =>
    async (objects) => {
      const host = systemHost({ dataFolder: '.', logger: new MemoryLogger([], {}, loggedMax) });
      return (await import('@orrery/apiserver')).transformObjects(direction, objects, config, host);
    };
  return { conceal: transform('conceal'), reveal: transform('reveal') };
}
