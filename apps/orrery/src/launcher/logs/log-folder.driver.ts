import { once } from 'node:events';
import { existsSync, watch } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ignoring } from '@orrery/runtime';
import { entriesOf } from '../../host/entries-of.driver.ts';
import { type LogLine, readLogLine } from './log-line.ts';

/** The log files of a cluster, each read on from where the last reading ended. */
export class LogFolder {
  private readonly offsets = new Map<string, number>();

  constructor(private readonly folder: string) {}

  files(): string[] {
    return entriesOf(this.folder).filter((name) => name.endsWith('.log'));
  }

  /** The whole lines that the file has gained. */
  async *newLines(name: string): AsyncGenerator<LogLine> {
    const file = await open(join(this.folder, name)).catch(ignoring('ENOENT'));
    if (!file) return;
    let offset = this.offsets.get(name) ?? 0;
    if ((await file.stat()).size < offset) offset = 0;
    let rest = Buffer.alloc(0);
    for await (const piece of file.createReadStream({ start: offset })) {
      const bytes = Buffer.concat([rest, piece]);
      const end = bytes.lastIndexOf('\n') + 1;
      rest = bytes.subarray(end);
      offset += end;
      for (const text of bytes.toString('utf8', 0, end).split('\n'))
        if (text) yield readLogLine(text, basename(name, '.log'));
    }
    this.offsets.set(name, offset);
  }

  /** New lines of all files as they come, until the folder is removed. */
  async *follow(signal?: AbortSignal): AsyncGenerator<LogLine> {
    const watcher = watch(this.folder);
    try {
      while (existsSync(this.folder) && !signal?.aborted) {
        // Awaited from before the reading, so that no change falls between the two.
        const changed = once(watcher, 'change', { signal });
        // It may reject before it is awaited.
        changed.catch(() => undefined);
        for (const name of this.files()) yield* this.newLines(name);
        await changed;
      }
    } finally {
      watcher.close();
    }
  }
}
