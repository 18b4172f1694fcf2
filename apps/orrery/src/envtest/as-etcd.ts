import { resolve } from 'node:path';
import { endWithParent, UsageError } from '@orrery/cluster/basics';
import { runService } from '@orrery/service';
import { storageService } from '@orrery/storage';
import type { Call } from '../command-line/command.ts';
import { etcdFlags, UpstreamFlags } from './upstream-flags.ts';

/** Runs one member of storage, which serves etcd's API, from etcd's flags. */
export async function asEtcd({ operands, terminal }: Call): Promise<void> {
  const flags = new UpstreamFlags(operands, etcdFlags);
  for (const name of flags.unknown()) terminal.warn(`--${name} is ignored`);
  const url = flags.text('listen-client-urls') ?? 'http://127.0.0.1:2379';
  const [, listen] = /^http:\/\/([^/,]+:\d+)\/?$/.exec(url) ?? [];
  if (listen === undefined) throw new UsageError(`--listen-client-urls must be one http://HOST:PORT, not "${url}"`);
  const advertised = flags.list('advertise-client-urls');
  const etcd = { listen, ...(advertised.length > 0 && { advertiseClientUrls: advertised }) };
  const folder = resolve(flags.text('data-dir') ?? 'default.etcd');
  const member = 'storage-1';
  endWithParent();
  // The API server publishes its own registry log.
  const settings = { member, members: [member], dataFolder: folder, publishesRegistryLog: false, etcd };
  await runService(storageService, { cluster: 'envtest', instance: member, folder, settings });
}
