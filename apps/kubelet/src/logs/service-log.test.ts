import { describe, expect, it } from '@jest/globals';
import { MemoryDisk } from '@orrery/runtime';
import { type LogOptions, readLog } from './log-reader.ts';
import { serviceLogParser } from './service-log.ts';

const line = (second: number, message: string, unit?: string): string =>
  JSON.stringify({ time: `2026-01-01T00:00:0${second}.000Z`, unit, message });

async function read(file: string, content: string[], options: Partial<LogOptions> = {}): Promise<string[]> {
  const disk = new MemoryDisk();
  await disk.writeFile(`logs/${file}`, Buffer.from(`${content.join('\n')}\n`));
  const parse = serviceLogParser(file, 'scheduler-1');
  const all = { timestamps: false, follow: false, stream: 'all', parse, ...options } as const;
  const ended = { changed: async () => undefined, isLive: async () => false };
  const parts: Uint8Array[] = [];
  for await (const part of readLog(disk, `logs/${file}`, all, ended, new AbortController().signal)) parts.push(part);
  return Buffer.concat(parts).toString().split('\n').slice(0, -1);
}

describe('the log of a service', () => {
  const first = line(1, 'first', 'scheduler-1');
  const long = line(3, 'x'.repeat(150_000), 'scheduler-1');
  const last = line(4, 'last', 'scheduler-1');
  const others = Array.from({ length: 3_000 }, () => line(2, 'other', 'scheduler-10'));
  const shared = [first, line(1, 'of the launcher'), ...others, long, 'null', last, ...others];

  it.each<[string, Partial<LogOptions>, string[]]>([
    ['has only its own lines of a shared file', {}, [first, long, last]],
    ['counts only its own lines for --tail', { tailLines: 1 }, [last]],
    ['counts a line that is longer than a read', { tailLines: 2 }, [long, last]],
    ['ends at the start of the file', { tailLines: 9 }, [first, long, last]],
    ['supports --since-time', { since: Date.parse('2026-01-01T00:00:04Z') }, [last]],
  ])('%s', async (_title, options, expected) => {
    expect(await read('orrery.log', shared, options)).toEqual(expected);
  });

  it('includes a crash report in its own file, with the time of the line before', async () => {
    expect(await read('scheduler-1.log', [line(1, 'started'), 'FATAL ERROR: heap'], { timestamps: true })).toEqual([
      `2026-01-01T00:00:01.000Z ${line(1, 'started')}`,
      '2026-01-01T00:00:01.000Z FATAL ERROR: heap',
    ]);
  });
});
