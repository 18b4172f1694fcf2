import { type Disk, tryParseJson } from '@orrery/runtime';
import type { RequestLog } from '../history.ts';
import { requestLogsOf } from './request-log.ts';

/** On the recorder's disk, beside the segments. */
const path = 'requests-v1.json';
/** Beyond it, the logs that were read longest ago are dropped. */
const logsMax = 12;

/** The request logs of a recording. A damaged file counts as empty. Changes must not overlap. */
export class RequestLogFile {
  private logs: RequestLog[] | undefined;
  private written = contentOf([]);

  constructor(private readonly disk: Disk) {}

  async list(): Promise<RequestLog[]> {
    const bytes = this.logs ? undefined : await this.disk.readFile(path);
    this.logs ??= requestLogsOf(bytes && tryParseJson(Buffer.from(bytes).toString()));
    return this.logs;
  }

  /** Each replaces the older log of its run. Where only their ends have moved, the file is written only if `isFinal`. */
  async update(newer: readonly RequestLog[], isFinal: boolean): Promise<void> {
    const runs = new Set(newer.map(runOf));
    this.logs = [...(await this.list()).filter((log) => !runs.has(runOf(log))), ...newer].slice(-logsMax);
    const content = contentOf(this.logs);
    if (content === this.written && !isFinal) return;
    await this.disk.writeFile(path, Buffer.from(JSON.stringify(this.logs)));
    this.written = content;
  }

  clear(): Promise<void> {
    this.logs = [];
    this.written = contentOf([]);
    return this.disk.remove(path);
  }
}

function runOf({ instance, first }: RequestLog): string {
  return `${instance} ${first.revision} ${first.timeMs}`;
}

function contentOf(logs: readonly RequestLog[]): string {
  return JSON.stringify(
    logs.flatMap(({ rejections, watches = [], webhookCalls = [] }) => [
      ...rejections,
      ...watches,
      // The end of successful calls moves all the time.
      ...webhookCalls.map((calls) => (calls.error === undefined ? calls.first : calls)),
    ]),
  );
}
