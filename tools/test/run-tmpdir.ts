import { chmodSync, existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '../../libs/runtime/src/text/error-message.ts';

/**
 * The temporary directory of one run of Jest. It takes what no test can remove: the directories of files whose tests are all skipped, so that their
 * hooks do not run, and those of processes that a test has killed.
 */
export class RunTmpdir {
  /** Its name is short, for the paths of sockets. */
  readonly path = mkdtempSync(join(tmpdir(), 'o'));

  constructor() {
    // Like /tmp: tests also run as other users.
    chmodSync(this.path, 0o1777);
  }

  /** Returns why it is kept, if it is. */
  remove(mountTable = ownMounts()): string | undefined {
    // Removing a mount point would empty what is mounted there.
    if (mountTable.includes(` ${realpathSync(this.path)}/`)) return `${this.path} is kept, because it has mounts`;
    try {
      rmSync(this.path, { recursive: true, force: true });
      return undefined;
    } catch (error) {
      return `${this.path} is kept: ${errorMessage(error)}`;
    }
  }
}

function ownMounts(): string {
  return existsSync('/proc/self/mounts') ? readFileSync('/proc/self/mounts', 'utf8') : '';
}
