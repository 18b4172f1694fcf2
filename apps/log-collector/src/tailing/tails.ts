import { errorMessage, type Host } from '@orrery/runtime';
import type { LogFiles } from '../files/log-files.ts';
import type { LogRecord } from '../records/log-record.ts';
import { PodFolders } from './pod-folders.ts';
import { Tail, type TailOptions, type TailState } from './tail.ts';

export interface TailsOptions extends Omit<TailOptions, 'files' | 'clock'> {
  readonly files: { readonly pods: LogFiles; readonly services?: LogFiles | undefined };
  readonly host: Pick<Host, 'clock' | 'logger'>;
}

type Accept = (records: readonly LogRecord[]) => Promise<void>;

/** Chunks that one log gets before it is the next one's turn. */
const chunksPerTurn = 8;

/** All logs of a node. `discover` and `read` may overlap each other, but not themselves. */
export class Tails {
  private readonly tails = new Map<string, Tail>();
  /** The last error of each log that cannot be read, so that it is logged once. */
  private readonly problems = new WeakMap<Tail, string>();
  private readonly folders: PodFolders;

  constructor(private readonly options: TailsOptions) {
    this.folders = new PodFolders(options.files.pods, options.pods);
  }

  get size(): number {
    return this.tails.size;
  }

  restore(states: readonly TailState[]): void {
    for (const state of states) {
      const tail = this.newTail(state);
      if (tail) this.tails.set(state.path, tail);
    }
  }

  states(): TailState[] {
    return [...this.tails.values()].map(({ state }) => state);
  }

  /** `states` are in the checkpoint: no restart will need other files. */
  async committed(states: readonly TailState[]): Promise<void> {
    const names = new Set(states.map(({ position }) => position?.file ?? ''));
    await this.options.files.pods.unpinAllBut(names);
    await this.options.files.services?.unpinAllBut(names);
  }

  /** Opens new logs, and notes removed ones. Resolves with whether there were any. */
  async discover(): Promise<boolean> {
    const services = (await this.options.files.services?.list('')) ?? [];
    const { found: ofPods, skipped } = await this.folders.search();
    const found = new Set([...services.filter((name) => name.endsWith('.log')), ...ofPods]);
    let hasNews = false;
    for (const [path, tail] of this.tails) {
      if (skipped.has(tail.folder)) continue;
      tail.isGone = !found.delete(path);
      hasNews ||= tail.isGone;
    }
    for (const path of found) await this.add(path);
    return hasNews || found.size > 0;
  }

  /** Gives each log a turn. `accept` may take a checkpoint. Resolves with whether a log has more. */
  async read(accept: Accept): Promise<boolean> {
    const { pods, services } = this.options.files;
    if (this.tails.size > 0) await Promise.all([pods.catchUp?.(), services?.catchUp?.()]);
    let hasMore = false;
    for (const [path, tail] of this.tails) {
      if (!tail.isIdle() && tail.isReady() && (await this.readTurn(path, tail, accept))) hasMore = true;
    }
    return hasMore;
  }

  /** The records that wait for more lines. */
  flush(): LogRecord[] {
    return [...this.tails.values()].flatMap((tail) => tail.expire(true));
  }

  async close(): Promise<void> {
    this.folders.close();
    for (const tail of this.tails.values()) await tail.close();
  }

  private async readTurn(path: string, tail: Tail, accept: Accept): Promise<boolean> {
    const { isGone } = tail;
    for (let chunks = 0; chunks < chunksPerTurn; chunks += 1) {
      const records = await tail.read(isGone).catch((error: unknown) => this.report(path, tail, error));
      if (records) {
        await accept(records);
        continue;
      }
      const rest = tail.expire(isGone);
      if (isGone) {
        this.tails.delete(path);
        await tail.close();
      }
      if (isGone || rest.length > 0) await accept(rest);
      return false;
    }
    return true;
  }

  private async add(path: string): Promise<void> {
    const tail = this.newTail({ path });
    if (!tail) return;
    await tail.open().catch((error: unknown) => this.report(path, tail, error));
    this.tails.set(path, tail);
  }

  private newTail(state: TailState): Tail | undefined {
    const { files, host } = this.options;
    const own = state.path.includes('/') ? files.pods : files.services;
    return own && new Tail({ ...this.options, files: own, clock: host.clock }, state);
  }

  private report(path: string, tail: Tail, error: unknown): undefined {
    if (this.problems.get(tail) !== errorMessage(error)) this.options.host.logger.warn('log not read', { path, error });
    this.problems.set(tail, errorMessage(error));
    return undefined;
  }
}
