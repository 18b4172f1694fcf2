import type { Processes } from '@orrery/runtime';
import { CommandError } from '../terminal/terminal.ts';

/** The output of a command that has to succeed. Throws `CommandError`. */
export async function mustRun(processes: Processes, command: readonly string[], input = ''): Promise<string> {
  const [program = '', ...args] = command;
  const { exitCode, stdout, stderr } = await processes.run(program, args, { input });
  if (exitCode !== 0) throw new CommandError(`${command.join(' ')} failed: ${stderr.trim()}`);
  return stdout;
}

/** Runs commands of `ip` in one program. The lines are split into words, so they must hold no paths or other text of users. */
export async function ipBatch(
  processes: Processes,
  lines: readonly string[],
  prefix: readonly string[] = [],
): Promise<void> {
  await mustRun(processes, [...prefix, 'ip', '-batch', '-'], `${lines.join('\n')}\n`);
}
