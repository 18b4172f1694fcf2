import { UsageError } from '@orrery/cluster/basics';
import { plain, Reaper, systemProcesses } from '@orrery/runtime';
import type { Following } from '../../command-line/follow-flags.ts';
import type { DeployedInstance, DeploymentLink } from '../../drivers/deployment/deployment-link.driver.ts';
import { inOrder, type LogLine, logText, readLogLine } from '../../launcher/logs/log-line.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** `orrery logs --deployment`: the containers' logs, from kubectl or docker. Following ends when all these containers have exited. */
export async function logs(
  { instances, platform }: DeploymentLink,
  service: string | undefined,
  { follow, tail }: Following,
  terminal: Terminal,
): Promise<void> {
  const chosen = instances.filter((one) => [undefined, one.unit, one.program, one.component].includes(service));
  if (chosen.length === 0)
    throw new UsageError(
      `there is no "${service}" among the deployed services, which are ${instances.map(({ unit }) => unit).join(', ')}`,
    );
  const processes = new Reaper().watching(systemProcesses);
  const read = async (one: DeployedInstance, following: Following, take: (line: LogLine) => void) => {
    const [command, ...args] = platform.logCommand(one, following);
    const stdout = (text: string) => take({ ...readLogLine(text, one.unit), unit: one.unit });
    // Docker prints a container's standard error on its own.
    const stderr =
      platform.name === 'Compose' ? stdout : (text: string) => terminal.warn(plain(`${one.unit}: ${text}`));
    const exit = await (await processes.spawn(command, args, { stdout, stderr })).exited;
    if (exit.kind === 'exited' && exit.exitCode !== 0) process.exitCode = 1;
  };
  const show = (line: LogLine): void => terminal.result(line, logText(line, terminal.paint));
  if (follow) return void (await Promise.all(chosen.map((one) => read(one, { follow, tail }, show))));
  const ends = chosen.map(async (one) => {
    const lines: LogLine[] = [];
    await read(one, { follow, tail }, (line) => void lines.push(line));
    return lines;
  });
  for (const line of inOrder(await Promise.all(ends)).slice(-tail)) show(line);
}
