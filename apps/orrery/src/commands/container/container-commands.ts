import { type Command, command } from '../../command-line/command.ts';
import { timeoutFlag } from '../../command-line/timeout-flag.ts';
import { upFlags } from '../../options/up-flags.ts';

/** The commands that run in the container of the Docker driver. */
export const containerCommands: readonly Command[] = [
  command({
    name: 'run-container',
    summary: "be the entrypoint of the Docker driver's image",
    internal: true,
    flags: upFlags,
    run: async (call) => (await import('./run-container.driver.ts')).runContainer(call),
  }),
  command({
    name: 'serve-link',
    summary: "run one of the host's commands on the volume of a stopped cluster",
    internal: true,
    run: async () => (await import('../../channels/container-link/link-server.driver.ts')).serveOnce(),
  }),
  command({
    name: 'start-fork',
    summary: 'start a fork whose data directory another container has written',
    internal: true,
    flags: timeoutFlag('15m'),
    run: async (call) => (await import('./start-fork.driver.ts')).startFork(call),
  }),
];
