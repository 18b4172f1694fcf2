import { clusterLayout, clusterName } from '@orrery/cluster/basics';
import { createLogger, FileDisk, systemRandom } from '@orrery/runtime';
import { offlineBackup } from '@orrery/storage';
import { writeNewFile } from '../../data-directory/backup-file.driver.ts';

/** Writes a stopped member's state into a new file. The caller holds the lock of the data directory. */
export function writeOfflineBackup(root: string, member: string, file: string): Promise<void> {
  const folder = clusterLayout(root).service(member);
  const host = { disk: new FileDisk(folder), random: systemRandom, logger: createLogger({ level: 'warn' }) };
  return writeNewFile(file, offlineBackup(host, { cluster: clusterName, member, folder }));
}
