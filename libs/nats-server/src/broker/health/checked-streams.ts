import { crc32 } from 'node:zlib';
import type { Disk, Logger } from '@orrery/runtime';
import { checkedEventsFile } from '../../server/jet-stream-store.ts';
import type { CheckedStream } from '../../stream-files/stream-check.ts';

/** What one server's event streams held when they were last found intact. Without it, a missing file would pass for a short stream. */
export class CheckedStreams {
  readonly streams = new Map<string, CheckedStream>();
  private saved = '';

  constructor(
    private readonly disk: Disk,
    private readonly logger: Logger,
  ) {}

  /** The file goes when the server's data is discarded. One that is damaged itself is ignored. */
  async load(): Promise<void> {
    const [text = '', sum] = String(Buffer.from((await this.disk.readFile(checkedEventsFile)) ?? [])).split('\n');
    this.saved = text && sum === String(crc32(text)) ? text : '{}';
    this.streams.clear();
    for (const [stream, checked] of Object.entries<CheckedStream>(JSON.parse(this.saved)))
      this.streams.set(stream, checked);
  }

  /** On a full disk, a later call writes it. */
  async save(): Promise<void> {
    const text = JSON.stringify(Object.fromEntries(this.streams));
    if (text === this.saved) return;
    try {
      await this.disk.writeFile(checkedEventsFile, Buffer.from(`${text}\n${crc32(text)}\n`));
      this.saved = text;
    } catch (error) {
      this.logger.debug('checked event streams not saved', { error });
    }
  }
}
