import { readlinkSync } from 'node:fs';
import { ProcessRecords } from '@orrery/cluster/basics';

/** The folder in which a running cluster was started, from which its options name files. This process's own where that is gone, or there is no /proc. */
export async function launcherFolder(root: string): Promise<string> {
  const records = ProcessRecords.of(root);
  await records.earlierUnits();
  try {
    const folder = readlinkSync(`/proc/${records.processOf('launcher')}/cwd`);
    return folder.endsWith(' (deleted)') ? process.cwd() : folder;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return process.cwd();
  }
}
