import type { recoveryv1 } from '@orrery/proto';
import { errorMessage, subDisk } from '@orrery/runtime';
import { type MemberHost, offlineLogEnd } from '../backup/offline-backup.ts';
import { restoreBackup } from '../backup/restore-backup.ts';
import { nextDamagedFolder, setAllAside, stateFiles } from '../data-folder/damaged-files.ts';
import { COPY_FILE, FORMAT_FILE, type FolderOwner } from '../data-folder/data-format.ts';

const WORK_FOLDER = 'recovery';
const HALTED_FILE = `${WORK_FOLDER}/halted`;
const BACKUP_FILE = `${WORK_FOLDER}/backup.db`;
const SEEDED_FOLDER = `${WORK_FOLDER}/seeded`;
const formatFiles = [COPY_FILE, FORMAT_FILE];

/** The data folder of a member that stays stopped while its state is replaced. Each step can be repeated after a crash. */
export class HaltedFolder {
  constructor(
    private readonly host: MemberHost,
    private readonly owner: FolderOwner,
  ) {}

  async isMarked(): Promise<boolean> {
    return (await this.host.disk.readFile(HALTED_FILE)) !== undefined;
  }

  mark(): Promise<void> {
    return this.host.disk.writeFile(HALTED_FILE, new Uint8Array());
  }

  release(): Promise<void> {
    return this.host.disk.remove(WORK_FOLDER);
  }

  logEnd(): Promise<recoveryv1.LogEnd> {
    return offlineLogEnd(this.host, this.owner).then(
      (point) => ({ ...point, problem: '' }),
      (error: unknown) => ({ term: 0, index: 0, problem: errorMessage(error) }),
    );
  }

  async store({ offset, data }: recoveryv1.RecoveryRequest_Part): Promise<void> {
    const file = await this.host.disk.open(BACKUP_FILE);
    try {
      await file.truncate(offset);
      await file.append(data);
    } finally {
      await file.close();
    }
  }

  /** The earlier files are kept. Without its format files, a half-replaced folder passes for neither state. */
  async seed({ members, term, bumpRevision }: recoveryv1.RecoveryRequest_Seed): Promise<void> {
    const { disk } = this.host;
    const { cluster, member } = this.owner;
    const seeded = subDisk(disk, SEEDED_FOLDER);
    await disk.remove(SEEDED_FOLDER);
    const file = await disk.open(BACKUP_FILE);
    const target = { cluster, members, folders: [{ member, disk: seeded }] };
    await restoreBackup(file, target, this.host, { term, bumpRevision }).finally(() => file.close());

    const keptIn = await nextDamagedFolder(disk);
    await disk.writeFile(`${keptIn}/cause.txt`, new TextEncoder().encode('a restore has replaced these files\n'));
    for (const name of await disk.list(''))
      if (formatFiles.includes(name)) await disk.rename(name, `${keptIn}/${name}`);
    await setAllAside(disk, keptIn);
    for (const path of [...(await stateFiles(seeded)), ...formatFiles])
      await disk.rename(`${SEEDED_FOLDER}/${path}`, path);
  }
}
