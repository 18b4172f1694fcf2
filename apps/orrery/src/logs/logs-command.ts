import type { UnitStatus } from '@orrery/cluster/basics';
import { UsageError } from '@orrery/cluster/basics';
import { askAdmin, isRunning, NotRunningError } from '../admin/admin-socket.driver.ts';
import type { Cluster } from '../clusters/known-clusters.driver.ts';
import type { Following } from '../command-line/follow-flags.ts';
import { lastOf } from '../terminal/last-of.ts';
import { quoted } from '../terminal/quoted.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { LogFolder } from './log-folder.driver.ts';
import { isUnitOf, type LogLine, logText } from './log-line.ts';

/** Prints the log of `service`, or of all. It reads files, so the cluster need not run. */
export async function logs(
  cluster: Cluster,
  service: string | undefined,
  { follow, tail }: Following,
  terminal: Terminal,
): Promise<void> {
  const folder = new LogFolder(cluster.logs);
  if (folder.files().length === 0)
    throw new NotRunningError(`there are no logs in ${cluster.logs}; orrery list shows the clusters`);
  const units = new Set<string>();
  async function* wanted(lines: AsyncIterable<LogLine>): AsyncGenerator<LogLine> {
    for await (const line of lines) {
      units.add(line.unit);
      if (service === undefined || isUnitOf(line.unit, service)) yield line;
    }
  }
  const show = (line: LogLine): void => terminal.result(line, logText(line, terminal.paint));

  const ends: LogLine[][] = [];
  for (const file of folder.files()) ends.push(await lastOf(wanted(folder.newLines(file)), tail));
  if (service !== undefined) await checkService(service, units, cluster);
  for (const line of inOrder(ends).slice(-tail)) show(line);
  if (follow) for await (const line of wanted(folder.follow())) show(line);
}

/** Merges files by time. A line without one stays behind the line before it; a file without any comes last. */
function inOrder(files: readonly (readonly LogLine[])[]): LogLine[] {
  const timed = files.flatMap((lines) => {
    let time = lines.find((line) => line.time)?.time ?? '9999';
    return lines.map((line) => {
      time = line.time ?? time;
      return { time, line };
    });
  });
  return timed.sort((a, b) => Number(a.time > b.time) - Number(a.time < b.time)).map(({ line }) => line);
}

/** Tells a misspelled service from one that has logged nothing yet. */
export async function checkService(
  service: string,
  logged: ReadonlySet<string>,
  { adminSocket }: Cluster,
): Promise<void> {
  const isAmong = (units: Iterable<string>): boolean => [...units].some((unit) => isUnitOf(unit, service));
  if (isAmong(logged)) return;
  const running = (await isRunning(adminSocket)) ? await askAdmin<UnitStatus[]>(adminSocket, '/status') : [];
  const known = new Set([...logged, ...running.map(({ instance }) => instance)]);
  if (isAmong(known)) return;
  const pod = quoted(service.replace(/^.*\//, ''));
  throw new UsageError(
    `there is no "${service}" among Orrery's services, which are ${[...known].join(', ')}\nfor a pod's log, run orrery logs --pod ${pod}`,
  );
}
