import { type FileHandle, mkdir, open, readFile, rename, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Clock, Logger, Processes } from '@orrery/runtime';
import type { ProcessIo } from '../cri-service/runtime-driver.ts';
import { AttachedReader, type StreamName } from './attached-reader.driver.ts';
import { formatLogLines, logLineBytesMax } from './log-line.ts';
import type { WriterBrake } from './writer-brake.ts';

/** Consumed output beyond this is given back to the file system. */
const keptBytesMax = 8 * 1024 * 1024;
const readBytesMax = 256 * 1024;

/**
 * Turns what a container appends to two raw files into its log. Where it has come to is saved after each write, so that a restart
 * loses nothing; a crash between the two may repeat the last lines.
 */
export class LogFollower {
  private readonly readers = new Set<AttachedReader>();
  /** Readers that get no further output, and still send. */
  private readonly finishing = new Set<AttachedReader>();
  private readonly offsets: Record<StreamName, number> = { stdout: 0, stderr: 0 };
  private readonly punched: Record<StreamName, number> = { stdout: 0, stderr: 0 };
  private readonly seen: Record<StreamName, number> = { stdout: 0, stderr: 0 };
  private readonly sizes: Record<StreamName, number> = { stdout: 0, stderr: 0 };
  private log: FileHandle | undefined;
  private working: Promise<void> = Promise.resolve();
  private loaded = false;
  private closed = false;
  private changes = 0;

  constructor(
    private readonly folder: string,
    private readonly logPath: string,
    private readonly clock: Clock,
    private readonly logger: Logger,
    private readonly processes: Processes,
    private readonly brake?: WriterBrake,
  ) {}

  /** Call whenever a raw file may have grown. Resolves when what was there has been written. `final`: nothing follows. */
  async follow(final = false): Promise<void> {
    // In turns, so that a container that never pauses holds up neither its other stream nor a rotation.
    const { sizes, offsets } = this;
    while (await this.copyOnce(final))
      await this.brake?.adjust(sizes.stdout - offsets.stdout + sizes.stderr - offsets.stderr);
    // Also where the log cannot be written: a held container cannot be seen to exit.
    await this.brake?.adjust(0);
  }

  /** One turn of `follow`. Resolves with whether it has written anything. */
  async copyOnce(final = false): Promise<boolean> {
    let hasWritten = false;
    await this.enqueue(async () => {
      await this.loadOffsets();
      for (const stream of ['stdout', 'stderr'] as const) if (await this.copySome(stream, final)) hasWritten = true;
    });
    return hasWritten;
  }

  /** Like `follow`, for each change of a raw file: changes that come while it works make one further round. */
  async notice(): Promise<void> {
    if (this.changes++ > 0) return;
    while (this.changes > 0) {
      const seen = this.changes;
      await this.follow();
      this.changes -= seen;
    }
  }

  /** The log is there afterwards, even if nothing is printed. */
  reopen(): Promise<void> {
    return this.enqueue(async () => {
      await this.closeLog();
      await this.append(new Uint8Array());
    });
  }

  /** Passes on raw output from now on. The returned function ends that, and resolves when the client has been sent all output until then. */
  attach(io: ProcessIo): () => Promise<void> {
    const reader = new AttachedReader(this.folder, io);
    this.readers.add(reader);
    return () => {
      this.readers.delete(reader);
      this.finishing.add(reader);
      return reader.finish().finally(() => this.finishing.delete(reader));
    };
  }

  async close(): Promise<void> {
    this.closed = true;
    await this.enqueue(() => this.closeLog());
  }

  private async copySome(stream: StreamName, final: boolean): Promise<boolean> {
    if (this.closed) return false;
    const bytes = await this.readRaw(stream);
    const offset = this.offsets[stream];
    const end = offset + bytes.length;
    if (end > this.seen[stream]) for (const reader of this.readers) reader.add(stream, this.seen[stream], end);
    this.seen[stream] = Math.max(this.seen[stream], end);
    const lastNewline = bytes.lastIndexOf(0x0a);
    let taken = lastNewline + 1;
    if (taken === 0 && bytes.length >= logLineBytesMax)
      taken = Math.floor(bytes.length / logLineBytesMax) * logLineBytesMax;
    // What ends without a line feed stays a partial line.
    if (final && taken === 0) taken = bytes.length;
    if (taken === 0) return false;
    await this.append(formatLogLines(bytes.subarray(0, taken), stream, this.clock.now()));
    this.offsets[stream] = offset + taken;
    await this.saveOffsets();
    await this.giveBack(stream);
    return true;
  }

  private async readRaw(stream: StreamName): Promise<Uint8Array> {
    const path = join(this.folder, stream);
    // Most looks find nothing or a line: a buffer of the full size for each would keep the garbage collector busy.
    const { size } = await stat(path).catch(() => ({ size: 0 }));
    this.sizes[stream] = size;
    const length = Math.min(size - this.offsets[stream], readBytesMax);
    const file = length > 0 && (await open(path).catch(() => undefined));
    if (!file) return new Uint8Array();
    try {
      const buffer = Buffer.allocUnsafe(length);
      const { bytesRead } = await file.read(buffer, 0, length, this.offsets[stream]);
      return buffer.subarray(0, bytesRead);
    } finally {
      await file.close();
    }
  }

  private async append(lines: Uint8Array): Promise<void> {
    if (this.logPath === '') return;
    if (!this.log) {
      await mkdir(dirname(this.logPath), { recursive: true });
      this.log = await open(this.logPath, 'a', 0o640);
    }
    await this.log.appendFile(lines);
  }

  /** Makes a hole where the consumed bytes were: the container goes on appending to the same file. A failure does not stop the log. */
  private async giveBack(stream: StreamName): Promise<void> {
    const needed = [...this.readers, ...this.finishing].map((reader) => reader.neededFrom(stream));
    const consumed = Math.min(this.offsets[stream], ...needed);
    if (consumed - this.punched[stream] < keptBytesMax) return;
    this.punched[stream] = consumed;
    const length = String(consumed);
    const args = ['-p', '-o', '0', '-l', length, join(this.folder, stream)];
    const problem = await this.processes.run('fallocate', args).then(
      ({ exitCode, stderr }) => exitCode !== 0 && { stderr },
      (error: unknown) => ({ error }),
    );
    if (problem)
      this.logger.warn('consumed container output could not be given back', { folder: this.folder, ...problem });
  }

  private async loadOffsets(): Promise<void> {
    if (this.loaded) return;
    this.loaded = true;
    const text = await readFile(join(this.folder, 'offsets'), 'utf8').catch(() => '0 0');
    const [stdout = 0, stderr = 0] = text.split(' ').map(Number);
    Object.assign(this.offsets, { stdout, stderr });
    Object.assign(this.seen, { stdout, stderr });
  }

  private async saveOffsets(): Promise<void> {
    const path = join(this.folder, 'offsets');
    await writeFile(`${path}.new`, `${this.offsets.stdout} ${this.offsets.stderr}`);
    await rename(`${path}.new`, path);
  }

  private async closeLog(): Promise<void> {
    await this.log?.close();
    this.log = undefined;
  }

  private enqueue(work: () => Promise<void>): Promise<void> {
    this.working = this.working.then(work).catch((error: unknown) => {
      this.logger.error('container log could not be written', { path: this.logPath, error });
    });
    return this.working;
  }
}
