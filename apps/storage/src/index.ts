import { endsStreamsOf, repliesTo } from '@orrery/bus';
import { type BuiltInService, serviceModule } from '@orrery/service';
import type { StorageConfig } from './storage-config.ts';
import { storageSettings } from './storage-settings.ts';

export { Backup } from './backup/backup.ts';
export { BackupFile, type BackupFileOptions } from './backup/backup-file.ts';
export { type BackupStatus, backupStatus } from './backup/backup-status.ts';
export { offlineBackup } from './backup/offline-backup.ts';
export { type Restored, type RestoredCluster, type RestoreOptions, restoreBackup } from './backup/restore-backup.ts';
export { awaitVoters, resetQuorumOf, restoreInto } from './recovery/replace-state.ts';
export { resizeMembers } from './resizing/resize-members.ts';
export type { StorageConfig } from './storage-config.ts';
export { StorageMember } from './storage-member.ts';

/** Keeps the cluster's state: write-ahead log, Raft, key-value store, and the publisher of the registry log. */
export const storageService: BuiltInService<StorageConfig> = {
  name: 'storage',
  hasRealTimers: true,
  follows: 'everything',
  rights: (subjects) => ({
    publish: [`${subjects.cluster}.raft.>`, `${subjects.cluster}.kv.>`, endsStreamsOf('storage'), repliesTo()],
    subscribe: [`${subjects.cluster}.raft.>`, subjects.kv(), `${subjects.cluster}.kv.>`, subjects.backup()],
  }),
  replicas: ({ storageReplicas }) => storageReplicas,
  settings: storageSettings,
  tracing: ({ tracing }) => tracing,
  module: serviceModule(async () => (await import('./storage.module.ts')).StorageModule),
  haReplicas: 3,
  deployment: { isNumbered: true, isDurable: true },
  settingNames: {
    member: true,
    members: true,
    join: true,
    joinsIfUnlisted: true,
    possibleMembers: true,
    addedMembers: true,
    autoPromote: true,
    electionTimeoutMs: true,
    heartbeatMs: true,
    registryLogBytesMax: true,
    publishesRegistryLog: true,
    quotaBytes: true,
    log: true,
    dataFolder: true,
    tracing: true,
    etcd: true,
  },
};
