import { writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { HostCluster } from '../../hosts/harness/host-cluster.ts';
import { HostNetwork } from '../../hosts/harness/host-network.ts';
import { keptOf } from '../releases.ts';
import type { Session } from '../session.ts';
import { archiveOf, filesIn } from './sample-archive.ts';

/** Without keys, so that no date expires it. */
const keptFiles = [
  'server/{orrery,cluster,cluster-record,up-flags,servers,node-addresses}.json',
  'server/{cluster.yaml,join-id}',
  'server/services/**',
];

/** Archives the data directory of a server that has joined a cluster, and has then removed the first one. */
export async function writeServerSample(session: Session, release: string): Promise<void> {
  const network = new HostNetwork(2);
  const [first, second] = [network.host(1), network.host(2)];
  const cluster = new HostCluster(network);
  try {
    await network.start(session.command);
    await cluster.up('--without=dashboard,recorder,log-collector,metrics-server');
    await first.kubectl('create', 'configmap', 'before-join');
    await cluster.join(second, 'server');
    await first.kubectl('create', 'configmap', 'after-join');
    await cluster.removeHost(first);
    await second.shell('orrery down; cp -a .orrery "$1/server"', session.directory);
    const files = filesIn(session.directory, keptFiles, dirname(second.data));
    writeFileSync(keptOf(release, 'server.br'), archiveOf(files));
  } finally {
    await cluster.remove();
  }
}
