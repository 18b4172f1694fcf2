import { join } from 'node:path';
import type { UnitStatus } from '@orrery/cluster/basics';
import { fullDirectories } from '../../data-directory/free-space.driver.ts';

/** An unhealthy row of `orrery status` for each full file system in the data directory, named after its topmost directory. */
export function fullDisks(root: string): UnitStatus[] {
  return fullDirectories(root).map((directory) => ({
    service: 'disk',
    instance: directory === '.' ? 'data-directory' : directory,
    state: 'running',
    processId: 0,
    healthy: false,
    message: `the disk is full; free space in ${join(root, directory)}`,
    version: '',
  }));
}
