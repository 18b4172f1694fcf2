import { mkdirSync, rmSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { join } from 'node:path';
import type { ClusterLauncher, ClusterLayout, Readiness } from '@orrery/cluster';
import { collectByHeapGrowth, errorMessage, type Host, type Milliseconds, useCompilerTiers } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import { type AdminHandler, serveAdmin } from '../channels/admin/admin-socket.driver.ts';
import { pausedClockNotice } from '../channels/admin/paused-clock.ts';
import { ClusterHosts } from '../channels/hosts/cluster-hosts.driver.ts';
import { type HostApiOptions, serveHostApi } from '../channels/hosts/host-api.driver.ts';
import type { FolderLock } from '../data-directory/folder-lock.driver.ts';
import type { ImageReceiver } from '../nodes/images/image-receiver.ts';
import { Departure } from './departure.driver.ts';
import type { LauncherControl } from './launcher-control.ts';
import { tellParent } from './launcher-messages.ts';
import type { LocalBinaries } from './local-binaries.ts';
import { ScrapeEndpoint } from './scrapes/scrape-endpoint.driver.ts';
import { ServeSessions } from './serve-sessions.ts';
import type { ServicePods } from './service-pods/service-pods.ts';
import { type RunningCluster, respond } from './verbs/verb-table.ts';

/** How often a cluster that is not ready says why. */
const progressInterval: Milliseconds = 10_000;
/** For the response that reports a departure. */
const lastResponseTimeout: Milliseconds = 3_000;

/** What only some launchers have. */
interface OptionalParts {
  /** In a cluster with `--node-ip`. */
  readonly hostApi?: HostApiOptions | undefined;
  readonly servers?: RunningCluster['servers'];
  readonly servicePods?: ServicePods | undefined;
  readonly control?: LauncherControl;
  readonly binaries?: LocalBinaries;
}

/**
 * Starts the cluster and answers the `orrery` command from the first moment on. Throws what keeps a service from starting. On a host that is being
 * removed, it returns the last step of the launcher's exit.
 */
export async function serveUntilStopped(
  launcher: ClusterLauncher,
  readiness: Readiness,
  layout: ClusterLayout,
  lock: FolderLock | undefined,
  host: Host,
  afterStart: () => Promise<void>,
  { servicePods, control, binaries, hostApi, servers }: OptionalParts = {},
): Promise<(() => Promise<void>) | undefined> {
  const { root, adminSocket, kubeconfig } = layout;
  const time = control?.time;
  const { promise: stopRequested, resolve: stop } = Promise.withResolvers<void>();
  process.once('SIGTERM', () => stop());
  process.once('SIGINT', () => stop());
  mkdirSync(join(root, 'run'), { recursive: true, mode: 0o700 });
  // A named pipe goes with its process.
  if (process.platform !== 'win32') rmSync(adminSocket, { force: true });

  const hosts = new ClusterHosts(root);
  const attending = new Startup();
  let isStarted = false;
  const launched = launcher.start().then(async () => {
    await afterStart();
    isStarted = true;
  });
  const attend = async (): Promise<void> => {
    if (!hostApi || !hosts.own().isServer) return;
    const { attendHosts } = await import('./other-hosts/attend-hosts.ts');
    await attendHosts(launcher, root, hosts, host, attending).catch((error: unknown) =>
      host.logger.warn('the other hosts are not watched', { error }),
    );
  };
  const ready = launched.then(attend).then(() => readiness.reached());
  servicePods?.start(launched, ready);
  const scrapes = new ScrapeEndpoint(launcher, host, { root, kubeconfig });
  scrapes.start(launched);
  const sessions = new ServeSessions(launcher, host);
  const clock = time ?? host.clock;
  let receiver: Promise<ImageReceiver> | undefined;
  const departure = new Departure(root, host, stop);
  const parts: RunningCluster = {
    layout,
    hosts,
    sessions,
    isStarted: () => isStarted,
    images: () => (receiver ??= import('./verbs/image-verb.ts').then(({ imageReceiver }) => imageReceiver(parts))),
    launcher,
    host: { ...host, clock },
    readiness,
    ready,
    stop,
    departure,
    kubeconfig,
    scrapes,
    time,
    control,
    binaries,
    servers,
  };
  const handler: AdminHandler = async (path, body) => {
    lock?.check();
    return respond(parts, path, body);
  };
  const admin = await serveAdmin(adminSocket, handler);
  const remote = hostApi && (await serveOtherHosts(hostApi, handler, host));
  const progress = host.timers.every(progressInterval, () => {
    if (time?.isPaused) tellParent({ warning: pausedClockNotice });
    readiness.obstacles().then(
      (obstacles) => tellParent({ obstacles }),
      (error: unknown) => host.logger.debug('obstacles not known', { error }),
    );
  });
  const endProgress = (): void => progress.cancel();
  const tellReady = (): void => {
    if (time?.isPaused) tellParent({ warning: pausedClockNotice });
    tellParent('ready');
    // Now, because a killed process does not leave the next one what it has compiled.
    flushCompileCache();
    useCompilerTiers();
    collectByHeapGrowth();
  };
  ready.then(tellReady).then(endProgress, endProgress);
  await Promise.race([launched, stopRequested]);
  await stopRequested;
  endProgress();
  await sessions.stop();
  // Services wait for timers of their own when they stop.
  await control?.stop();
  servicePods?.stop();
  await attending.stop();
  await scrapes.stop();
  await launcher.stop();
  const { isRequested } = departure;
  if (!isRequested) await remote?.stop();
  await admin.stop();
  return isRequested ? () => departure.complete().then(() => remote?.stop(lastResponseTimeout)) : undefined;
}

/** A host whose port is taken still works as a node. */
function serveOtherHosts(options: HostApiOptions, handler: AdminHandler, { logger }: Host) {
  return serveHostApi(options, handler).catch((error: unknown) => {
    logger.warn('the host API is not served', { error });
    tellParent({ warning: `commands on other hosts cannot reach this one: ${errorMessage(error)}` });
    return undefined;
  });
}
