import { upFlags } from '../cluster-options/up-flags.ts';
import { type Command, command } from '../command-line/command.ts';

/** The commands that run in the container of the Docker driver. */
export const containerCommands: readonly Command[] = [
  command({
    name: 'run-container',
    summary: "be the entrypoint of the Docker driver's image",
    internal: true,
    flags: upFlags,
    run: async (call) => (await import('./run-container.driver.ts')).runContainer(call),
  }),
];
