import { type Command, internalCommand } from '../command-line/command.ts';
import { timeoutFlag } from '../command-line/option-values.ts';
import { chosenCluster } from '../data-directory/known-clusters.driver.ts';
import { upFlags } from '../options/up-flags.ts';

/** The processes that launchers and the Docker driver start. */
export const processCommands: readonly Command[] = [
  internalCommand({
    name: 'run-container',
    summary: "be the entrypoint of the Docker driver's image",
    flags: upFlags,
    run: async (call) => (await import('./container/run-container.driver.ts')).runContainer(call),
  }),
  internalCommand({
    name: 'serve-link',
    summary: "run one of the host's commands on the volume of a stopped cluster",
    run: async () => (await import('../channels/container-link/link-server.driver.ts')).serveOnce(),
  }),
  internalCommand({
    name: 'start-fork',
    summary: 'start a fork whose data directory another container has written',
    flags: timeoutFlag('15m'),
    run: async (call) => (await import('./container/run-container.driver.ts')).startFork(call),
  }),
  internalCommand({
    name: 'store-probe-image',
    summary: "build the image of orrery doctor --probe in a cluster's container",
    run: async ({ values }) =>
      (await import('./doctor/probe/probe-image.driver.ts')).storeProbeImage(chosenCluster(values).archives),
  }),
  internalCommand({
    name: 'run-relay',
    summary: "be this host's end of a cluster in Docker; orrery up starts it",
    run: async (call) => (await import('../drivers/docker/relay.driver.ts')).runRelay(call),
  }),
  internalCommand({
    name: 'run-service',
    operands: ['MODULE', 'FILE'],
    summary: 'be the process of a --service; the launcher starts it',
    run: async ({ operands: [module = '', file = ''] }) =>
      (await import('../launcher/user-services/import-user-services.driver.ts')).runUserService(module, file),
  }),
];
