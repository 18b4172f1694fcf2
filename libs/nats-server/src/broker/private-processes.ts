import { CommandNotFoundError, type Processes } from '@orrery/runtime';

/** Starts programs whose new files and folders are their owner's only, whatever modes they ask for: nats-server lets its group read the streams. */
export function privately(processes: Processes): Processes {
  return {
    run: (command, args, options) => processes.run(command, args, options),
    spawn: async (command, args, options) => {
      // The shell would start also without the program.
      const { exitCode } = await processes.run('/bin/sh', ['-c', 'command -v "$0"', command]);
      if (exitCode !== 0) throw new CommandNotFoundError(command);
      return processes.spawn('/bin/sh', ['-c', 'umask 077; exec "$0" "$@"', command, ...args], options);
    },
  };
}
