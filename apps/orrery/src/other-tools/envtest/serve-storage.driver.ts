import { flushCompileCache } from 'node:module';
import { createLogger, releaseMemoryWhenIdle, SystemTimers, useCompilerTiers } from '@orrery/runtime';
import { onUncaughtError } from '@orrery/service';
import type { StorageConfig } from '@orrery/storage';
import { FolderLockedError } from '../../data-directory/folder-lock.driver.ts';
import type { EtcdData } from './etcd-options.ts';
import { type EtcdStorage, openEtcdStorage } from './etcd-storage.driver.ts';

/** Makes this process a storage server. Like etcd, it waits while another process has the data directory. */
export async function serveStorage(data: EtcdData, etcd: NonNullable<StorageConfig['etcd']>): Promise<EtcdStorage> {
  const logger = createLogger({ level: 'info' });
  onUncaughtError(logger, (error) => {
    logger.error('service crashed', { error });
    process.exit(1);
  });
  flushCompileCache();
  useCompilerTiers();
  releaseMemoryWhenIdle(new SystemTimers(), logger);
  for (;;) {
    try {
      return await openEtcdStorage(data, logger, { etcd });
    } catch (error) {
      if (!(error instanceof FolderLockedError)) throw error;
      logger.warn('waiting for the data directory', { reason: error.message });
    }
  }
}
