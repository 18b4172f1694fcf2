import { Node, parseIpAddress } from '@orrery/api/objects';
import { CoalescedSync, clusterSource, createInformers } from '@orrery/client';
import { FileDisk, type Milliseconds } from '@orrery/runtime';
import { type Part, Startup } from '@orrery/service';
import { nodeAddressesFile } from '../../channels/hosts/cluster-hosts.driver.ts';
import { handOver } from '../../data-directory/folder-owner.driver.ts';
import type { RunningCluster } from '../running-cluster.driver.ts';
import { DashboardRelay } from './dashboard-relay.ts';
import { ImageSync } from './image-sync.ts';

const imageSyncInterval: Milliseconds = 10_000;

/** What a server does for the other hosts: it notes their addresses, sends them images, and connects its dashboard with them. */
export function attendingHosts(cluster: RunningCluster): Part {
  const startup = new Startup();
  const warn = (error: unknown) => cluster.host.logger.warn('the other hosts are not watched', { error });
  return { start: () => attend(cluster, startup).catch(warn), stop: () => startup.stop() };
}

async function attend({ launcher, layout: { root }, hosts, host }: RunningCluster, startup: Startup): Promise<void> {
  const { bus, subjects } = launcher;
  const { timers, logger } = host;
  const images = new ImageSync(root, hosts, host);
  const syncImages = () =>
    void images.begin().catch((error: unknown) => logger.warn('loaded images not read', { error }));
  await startup.open(
    async () => timers.every(imageSyncInterval, syncImages),
    (timer) => timer.cancel(),
  );
  await new DashboardRelay(launcher, root, hosts, timers).serve(startup);

  const informers = createInformers({ ...clusterSource({ bus, subjects, host }, 'system:admin'), sharesObjects: true });
  const nodes = informers.for(Node);
  await startup.run(informers);
  let written = '';
  const note = async (): Promise<void> => {
    const text = JSON.stringify(Object.fromEntries(nodes.lister.list().flatMap(addressEntry).sort()));
    if (text === written) return;
    await new FileDisk(root).writeFile(nodeAddressesFile, Buffer.from(text));
    handOver(root);
    written = text;
    syncImages();
  };
  const sync = new CoalescedSync(note, timers, logger);
  await startup.run({ stop: () => sync.stop() });
  nodes.onChange(() => sync.request());
  sync.request();
  await sync.settled();
}

/** Other kubelets, and fake nodes, have no launcher. */
function addressEntry({ metadata, status }: Node): [string, string][] {
  const address = status.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '';
  return status.nodeInfo?.kubeletVersion?.endsWith('-orrery') && parseIpAddress(address)
    ? [[metadata.name, address]]
    : [];
}
