import { AdminStream } from '../../channels/admin/admin-stream.driver.ts';
import type { Following } from '../../command-line/follow-flags.ts';
import { lastOf } from '../../terminal/last-of.ts';
import { LogFolder } from './log-folder.driver.ts';
import { inOrder, isUnitOf, type LogLine } from './log-line.ts';

/** The launcher's verb `service-logs`. */
export interface ServiceLogRequest extends Following {
  readonly service: string | undefined;
  /** Of the host that gets the request. */
  readonly node: string;
}

/** `caught-up` follows the lines that were logged before the request. */
export type FedLine = LogLine | 'caught-up';

/** This host's part of `orrery logs` on another. */
export function serviceLogFeed(
  directory: string,
  { service, node, tail, follow }: ServiceLogRequest,
): AdminStream<FedLine> {
  const folder = new LogFolder(directory);
  async function* wanted(lines: AsyncIterable<LogLine>): AsyncGenerator<LogLine> {
    for await (const line of lines)
      if (service === undefined || isUnitOf(line.unit, service, node) || service === `${line.unit}-${node}`) yield line;
  }
  async function* all(signal: AbortSignal): AsyncGenerator<FedLine> {
    const ends: LogLine[][] = [];
    for (const file of folder.files()) ends.push(await lastOf(wanted(folder.newLines(file)), tail));
    yield* inOrder(ends).slice(-tail);
    yield 'caught-up';
    if (follow) yield* wanted(folder.follow(signal));
  }
  return new AdminStream(async ({ send, drained, signal }) => {
    for await (const line of all(signal)) {
      send(line);
      await drained();
    }
  });
}
