import { MemoryBroker, Subjects } from '@orrery/bus';
import { FileDisk, type Logger, systemHost } from '@orrery/runtime';
import { type StorageConfig, StorageMember } from '@orrery/storage';
import { FolderLock } from '../../data-directory/folder-lock.driver.ts';
import type { EtcdData } from './etcd-options.ts';

const name = 'storage-1';

export interface EtcdStorage {
  readonly member: StorageMember;
  /** Also unlocks the data directory. */
  stop(): Promise<void>;
}

/** Runs one member of storage on the data of envtest's etcd. Throws `FolderLockedError` while another process does, and what the member's start throws. */
export async function openEtcdStorage(
  { folder, syncs }: EtcdData,
  logger: Logger,
  face: Pick<StorageConfig, 'etcd'> = {},
): Promise<EtcdStorage> {
  const lock = await FolderLock.acquire(folder, 'launcher');
  const own = logger.child({ service: 'storage', instance: name });
  const host = { ...systemHost({ dataFolder: folder, logger: own }), disk: new FileDisk(folder, { syncs }) };
  const config: StorageConfig = {
    member: name,
    members: [name],
    dataFolder: folder,
    // The API server publishes its own.
    publishesRegistryLog: false,
    // Space is allocated ahead only to make syncs cheaper.
    ...(!syncs && { log: { allocateBytes: 0 } }),
    ...face,
  };
  const member = new StorageMember(config, host, new MemoryBroker(host).connect(), new Subjects('envtest'));
  const stop = (): Promise<void> => member.stop().finally(() => lock.release());
  try {
    await member.start();
  } catch (error) {
    await stop();
    throw error;
  }
  return { member, stop };
}
