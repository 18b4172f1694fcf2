import { connect, type Socket } from 'node:net';
import type { ApiServerConfig } from '@orrery/apiserver';
import { createLogger } from '@orrery/runtime';
import { addressOf, hostAndPort } from './etcd-options.ts';
import { openEtcdStorage } from './etcd-storage.driver.ts';
import { findOffer, loanGranted, type StorageOffer } from './storage-offer.driver.ts';
import type { ApiServerFlags } from './upstream-flags.ts';

const grantTimeoutMs = 5_000;

/**
 * Runs the storage of `--etcd-servers` in this process, until that etcd recalls it or exits. `undefined`: it is not one of ours in standby, or has
 * lent its storage to another API server.
 */
export async function borrowStorage(flags: ApiServerFlags, logFile: string): Promise<ApiServerConfig['localEtcd']> {
  const usesTls = (['etcd-cafile', 'etcd-certfile', 'etcd-keyfile'] as const).some((name) => flags.text(name));
  const address = usesTls ? undefined : addressOf(flags.all('etcd-servers').join());
  const offer = address === undefined ? undefined : findOffer(address);
  if (offer === undefined) return undefined;

  const loan = connect({ ...hostAndPort(offer.listen), allowHalfOpen: true });
  const recalled = new Promise<void>((resolve) => loan.on('end', resolve).on('error', () => resolve()));
  if (!(await Promise.race([isGranted(loan, offer), recalled]))) {
    loan.destroy();
    return undefined;
  }
  const logger = createLogger({ level: 'info', file: logFile });
  try {
    const storage = await openEtcdStorage(offer.data, logger);
    const local = storage.member.localEtcd();
    logger.info("storage runs in the API server's process", { directory: offer.data.folder });
    recalled
      .then(() => local.close())
      .then(() => storage.stop())
      .then(
        () => logger.info('storage was returned to etcd'),
        (error: unknown) => logger.error('storage did not stop cleanly', { error }),
      )
      .finally(() => loan.destroy());
    return local;
  } catch (error) {
    // The first request makes etcd try it, and report the error as its own.
    logger.warn("storage did not start in the API server's process", { error });
    loan.destroy();
    return undefined;
  }
}

function isGranted(loan: Socket, { secret }: StorageOffer): Promise<boolean> {
  return new Promise((resolve) => {
    setTimeout(resolve, grantTimeoutMs, false).unref();
    loan.once('data', (response: Buffer) => resolve(response.toString() === loanGranted)).write(secret);
  });
}
