import { flushCompileCache } from 'node:module';
import { collectByHeapGrowth, errorMessage, type Milliseconds, type Timer, useCompilerTiers } from '@orrery/runtime';
import type { Part } from '@orrery/service';
import { serveAdmin } from '../channels/admin/admin-socket.driver.ts';
import { pausedClockNotice } from '../channels/admin/wait-timeout.ts';
import { type HostCredentials, serveHostApi } from '../channels/hosts/host-api.driver.ts';
import { tellParent } from './launcher-messages.ts';
import type { RunningCluster } from './running-cluster.driver.ts';
import { respond } from './verbs/verb-table.ts';

/** How often a cluster that is not ready says why. */
const progressInterval: Milliseconds = 10_000;
/** For the response that reports a departure. */
const lastResponseTimeout: Milliseconds = 3_000;

/** Responds to the `orrery` command. */
export function adminSocket(cluster: RunningCluster): Part {
  let server: Awaited<ReturnType<typeof serveAdmin>> | undefined;
  return {
    async start() {
      server = await serveAdmin(cluster.layout.adminSocket, (path, body) => respond(cluster, path, body));
    },
    stop: () => server?.stop(),
  };
}

/** Responds to the servers. A host whose port is taken still works as a node. */
export function hostApi(cluster: RunningCluster, credentials: HostCredentials): Part {
  const { host, departure } = cluster;
  let server: Awaited<ReturnType<typeof serveHostApi>> | undefined;
  return {
    async start() {
      try {
        server = await serveHostApi(credentials, (path, body) => respond(cluster, path, body));
      } catch (error) {
        host.logger.warn('the host API is not served', { error });
        tellParent({ warning: `commands on other hosts cannot reach this one: ${errorMessage(error)}` });
      }
    },
    async stop() {
      if (departure.isRequested) departure.afterReport = () => server?.stop(lastResponseTimeout);
      else await server?.stop();
    },
  };
}

/** Reports to the command that waits for this launcher what is not ready, and then that all is. */
export function progressReports({ host: { timers, logger }, readiness, ready, control }: RunningCluster): Part {
  let timer: Timer | undefined;
  const warnIfPaused = () => control?.time?.isPaused && tellParent({ warning: pausedClockNotice });
  const reportObstacles = (): void => {
    warnIfPaused();
    readiness.obstacles().then(
      (obstacles) => tellParent({ obstacles }),
      (error: unknown) => logger.debug('obstacles not known', { error }),
    );
  };
  const reportReady = (): void => {
    warnIfPaused();
    tellParent('ready');
    // Now, because a killed process does not leave the next one what it has compiled.
    flushCompileCache();
    useCompilerTiers();
    collectByHeapGrowth();
  };
  const stop = () => timer?.cancel();
  return {
    start() {
      timer = timers.every(progressInterval, reportObstacles);
      ready.promise.then(reportReady).then(stop, stop);
    },
    stop,
  };
}

/** NATS and the services. */
export function supervisedServices({ launcher, sessions, control }: RunningCluster): Part {
  return {
    start: () => launcher.start(),
    async stop() {
      // No instance is started again, and the clock runs: services wait for timers of their own when they stop.
      await sessions.stop();
      await control?.stop();
      await launcher.stop();
    },
  };
}

/** The last part: finds out when the cluster is ready. */
export function awaitingReadiness({ readiness, ready }: RunningCluster): Part {
  return { start: () => ready.resolve(readiness.reached()) };
}
