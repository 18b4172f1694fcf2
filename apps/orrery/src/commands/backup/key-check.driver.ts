import { undecryptableKeys } from '@orrery/apiserver';
import { storagev1 } from '@orrery/proto';
import { errorMessage, MemoryLogger, plain, systemHost } from '@orrery/runtime';
import { BackupFile } from '@orrery/storage';
import { openForReading } from '../../data-directory/backup-file.driver.ts';

const loggedMax = 100;

/** What is wrong, unless the encryption configuration at `keys` decrypts all current objects of the storage file. */
export async function keyProblem(storage: string, keys: string | undefined): Promise<string | undefined> {
  const host = systemHost({ dataFolder: '.', logger: new MemoryLogger([], {}, loggedMax) });
  try {
    const [first, ...others] = await undecryptableKeys(versionsIn(storage), keys, host);
    if (first === undefined) return undefined;
    const objects = `${plain(first)}${others.length > 0 ? ` and ${others.length} more` : ''}`;
    return `the backup's keys do not decrypt ${objects}. Give this server's --encryption-provider-config all keys of the cluster, and take another backup`;
  } catch (error) {
    return `it is unknown whether the backup's keys decrypt its objects: ${errorMessage(error)}`;
  }
}

async function* versionsIn(path: string) {
  const file = await openForReading(path);
  try {
    for await (const { record } of (await BackupFile.open(file, { skipHashCheck: true })).versions()) {
      const { key, value } = storagev1.KeyValue.decode(record);
      yield { key: Buffer.from(key).toString(), value };
    }
  } finally {
    await file.close();
  }
}
