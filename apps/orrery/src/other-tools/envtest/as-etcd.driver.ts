import { accessSync, constants, mkdirSync, readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { endWithParent } from '@orrery/cluster/basics';
import type { Terminal } from '../../terminal/terminal.ts';
import { type EtcdOptions, etcdOptions, hostAndPort } from './etcd-options.ts';
import { EtcdStandby } from './etcd-standby.driver.ts';
import type { EtcdStorage } from './etcd-storage.driver.ts';
import { etcdFlags, UpstreamFlags } from './upstream-flags.ts';

/** How long a stop waits for an API server that does not return the data directory. Its lock still keeps the next etcd out. */
const recallTimeoutMs = 5_000;

/** Is envtest's etcd until SIGTERM or SIGINT. Rejects when storage does not start, which may be long after the port was opened. */
export async function asEtcd(args: readonly string[], terminal: Terminal): Promise<void> {
  const flags = new UpstreamFlags(args, etcdFlags);
  for (const name of flags.unknown()) terminal.warn(`--${name} is ignored`);
  const options = etcdOptions(flags);
  const { data, listen, advertised } = options;
  const end = Promise.withResolvers<void>();
  for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => end.resolve());
  endWithParent();

  let storage: EtcdStorage | undefined;
  const startStorage = async (address: string, urls: readonly string[]): Promise<string> => {
    // Before the recall, during which the API server's requests wait.
    const { serveStorage } = await import('./serve-storage.driver.ts');
    await standby?.recall();
    storage = await serveStorage(data, { listen: address, ...(urls.length > 0 && { advertiseClientUrls: urls }) });
    return storage.member.etcdAddress ?? address;
  };
  const startBehindStandby = (): Promise<string> =>
    new Promise((resolve) => {
      startStorage('127.0.0.1:0', advertised.length > 0 ? advertised : [`http://${listen}`]).then(resolve, end.reject);
    });
  const standby: EtcdStandby | undefined = mayStandBy(options)
    ? new EtcdStandby(options, startBehindStandby)
    : undefined;
  (standby?.start() ?? startStorage(listen, advertised)).then(() => log('service started'), end.reject);

  await end.promise;
  standby?.close();
  await Promise.race([standby?.recall(), sleep(recallTimeoutMs)]);
  await storage?.stop();
  log('service stopped');
}

/** Existing data is opened at once, so that damage fails the start. */
function mayStandBy({ data: { folder }, listen }: EtcdOptions): boolean {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  accessSync(folder, constants.W_OK);
  return hostAndPort(listen).port !== 0 && readdirSync(folder).length === 0;
}

/** In the format of the services' logger, which an etcd in standby does not load. */
function log(message: string): void {
  const line = { level: 'info', time: new Date().toISOString(), service: 'storage', instance: 'storage-1', message };
  process.stderr.write(`${JSON.stringify(line)}\n`);
}
