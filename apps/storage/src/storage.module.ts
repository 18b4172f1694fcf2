import { Module } from '@nestjs/common';
import { BusServer } from '@orrery/bus/nest';
import { CONFIG, CONTEXT, METRICS, provide, provideClass, type Token } from '@orrery/service';
import { BackupController } from './backup/backup.controller.ts';
import { MemberCopy } from './disk-corrupt/member-copy.ts';
import { PeerProber } from './metrics/peer-prober.ts';
import type { StorageConfig } from './storage-config.ts';
import { type MemberObserver, StorageMember } from './storage-member.ts';

const STORAGE_CONFIG: Token<StorageConfig> = CONFIG;

/** A member that cannot serve leaves the backups to the others. */
function queueObserver(server: BusServer): MemberObserver {
  return {
    failed: () => void server.leaveQueues(),
    serves: (isServing) => void (isServing ? server.rejoinQueues() : server.leaveQueues()),
  };
}

/**
 * A storage member, which serves Raft and key-value traffic itself, and the backup endpoint. The member is one provider, because the simulator runs
 * and restarts the same class without Nest.
 */
@Module({
  controllers: [BackupController],
  providers: [
    provide(
      StorageMember,
      [STORAGE_CONFIG, CONTEXT, BusServer, METRICS],
      (config, { host, bus, subjects }, server, registry) =>
        new StorageMember(config, host, bus, subjects, queueObserver(server), registry),
    ),
    provide(MemberCopy, [StorageMember, CONTEXT], (member, context) => {
      const copy = new MemberCopy(member, context);
      context.keepsCopy?.(copy);
      return copy;
    }),
    provideClass(PeerProber, [StorageMember, CONTEXT, METRICS]),
  ],
})
export class StorageModule {}
