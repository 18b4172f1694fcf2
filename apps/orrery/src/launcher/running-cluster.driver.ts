import type { ClusterLauncher, ClusterLayout, Readiness } from '@orrery/cluster';
import { releaseMemoryWhenIdle } from '@orrery/runtime';
import { ClusterHosts } from '../channels/hosts/cluster-hosts.driver.ts';
import type { ImageReceiver } from '../nodes/images/image-receiver.ts';
import type { LauncherProcess } from './become-launcher.driver.ts';
import { Departure } from './departure.driver.ts';
import type { LauncherControl } from './launcher-control.ts';
import type { LocalBinaries } from './local-binaries.ts';
import { type NamedParts, PartList } from './part-list.ts';
import { ScrapeEndpoint } from './scrapes/scrape-endpoint.driver.ts';
import { ServeSessions } from './serve-sessions.ts';
import type { ServerRole } from './servers/server-role.ts';

/** What the launcher of a server, or of a worker, has built from its options. */
interface Duties {
  readonly layout: ClusterLayout;
  readonly launcher: ClusterLauncher;
  readonly readiness: Readiness;
  /** A worker has none of these three, and only a cluster with `--node-ip` has the last. */
  readonly control?: LauncherControl;
  readonly binaries?: LocalBinaries;
  readonly servers?: ServerRole | undefined;
}

/** What the parts and the verbs of a launcher act on. */
export type RunningCluster = ReturnType<typeof runningCluster>;

export function runningCluster({ parts: { host }, lock, exit }: LauncherProcess, duties: Duties) {
  const { launcher, layout, control } = duties;
  const { promise: stopRequested, resolve: stop } = Promise.withResolvers<void>();
  let receiver: Promise<ImageReceiver> | undefined;
  const cluster = {
    ...duties,
    lock,
    exit,
    stop,
    stopRequested,
    /** With the cluster's clock. */
    host: { ...host, clock: control?.time ?? host.clock },
    parts: new PartList(host),
    /** As a part, it marks where in the list the host counts as started. */
    started: {
      isReached: false,
      start() {
        this.isReached = true;
      },
    },
    ready: Promise.withResolvers<void>(),
    hosts: new ClusterHosts(layout.root),
    sessions: new ServeSessions(launcher, host),
    scrapes: new ScrapeEndpoint(launcher, host, layout),
    departure: new Departure(layout.root, host, stop),
    images: (): Promise<ImageReceiver> =>
      (receiver ??= import('./verbs/image-verb.ts').then(({ imageReceiver }) => imageReceiver(cluster))),
  };
  return cluster;
}

/**
 * Starts the parts in their order, and exits the process after it was asked to stop: over the admin socket, or by SIGTERM or SIGINT. The parts stop in
 * reverse, from wherever the start has come to. Throws what keeps a part from starting.
 */
export async function runParts(cluster: RunningCluster, named: NamedParts): Promise<void> {
  const { parts, stop, stopRequested, departure, host, exit } = cluster;
  process.once('SIGTERM', () => stop()).once('SIGINT', () => stop());
  const releasing = releaseMemoryWhenIdle(host.timers, host.logger);
  await Promise.race([parts.start(named).then(() => stopRequested), stopRequested]).finally(() => parts.startup.stop());
  releasing.cancel();
  await exit(departure.isRequested ? () => departure.complete() : undefined);
}
