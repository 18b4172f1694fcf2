import type { LogFiles, PathWatch } from '../files/log-files.ts';
import type { KnownPods } from './known-pods.ts';

/** The last scan of a pod's directory. */
interface Scan {
  /** It found all logs that the pod's status implies, and the pod has not changed since. */
  isComplete: boolean;
  /** Below the directory. */
  readonly logs: string[];
  /** On the directory and those of its containers; `undefined` for one that could not be watched. */
  readonly watches: (PathWatch | undefined)[];
}

/** Every so many searches also look into complete directories. */
const fullScanPeriod = 30;

/** Finds the logs in the pods' directories, and lists only those that may have changed. One call at a time. */
export class PodFolders {
  private readonly scans = new Map<string, Scan>();
  private folders: ReadonlySet<string> = new Set();
  private rootWatch: PathWatch | undefined;
  private searches = 0;

  constructor(
    private readonly files: LogFiles,
    private readonly pods: KnownPods,
  ) {}

  /** The paths of logs. Those in the `skipped` directories are left out: they are as the last search found them. */
  async search(): Promise<{ found: Set<string>; skipped: ReadonlySet<string> }> {
    try {
      return await this.scanChanged();
    } catch (error) {
      // What has been found is lost with the error, so the next search must not skip it.
      this.close();
      throw error;
    }
  }

  /** Forgets all scans, and ends their watches. */
  close(): void {
    this.rootWatch?.close();
    for (const folder of this.scans.keys()) this.forget(folder);
  }

  private async scanChanged(): ReturnType<PodFolders['search']> {
    const isFull = this.searches++ % fullScanPeriod === 0;
    for (const folder of this.pods.takeChanged()) this.podChanged(folder);
    await this.files.catchUp?.();
    if (!this.rootWatch?.isQuiet()) await this.listRoot();
    const found = new Set<string>();
    const skipped = new Set<string>();
    for (const folder of this.folders) {
      const last = this.scans.get(folder);
      if (last && ((last.isComplete && !isFull) || last.watches.every((watch) => watch?.isQuiet())))
        skipped.add(folder);
      else for (const log of await this.scan(folder)) found.add(`${folder}/${log}`);
    }
    return { found, skipped };
  }

  private podChanged(folder: string): void {
    const last = this.scans.get(folder);
    if (last) last.isComplete = false;
    if (this.pods.endangeredLogs(folder).every((log) => last?.logs.includes(log))) return;
    // This may be the last chance, so it does not depend on a watch.
    this.forget(folder);
    if (!this.folders.has(folder)) this.rootWatch?.close();
  }

  private async listRoot(): Promise<void> {
    this.rootWatch = this.files.watch?.('');
    const names = await this.files.list('');
    this.folders = new Set(names.filter((name) => this.folders.has(name) || name.split('_').length === 3));
    for (const folder of this.scans.keys()) if (!this.folders.has(folder)) this.forget(folder);
  }

  private async scan(folder: string): Promise<string[]> {
    this.forget(folder);
    const scan: Scan = { isComplete: false, logs: [], watches: [] };
    this.scans.set(folder, scan);
    const list = (path: string) => {
      scan.watches.push(this.files.watch?.(path));
      return this.files.list(path);
    };
    for (const container of await list(folder)) {
      // During a rotation, a log exists only under other names.
      for (const name of await list(`${folder}/${container}`)) {
        const log = /^\d+\.log(?=$|\.)/.exec(name);
        if (log) scan.logs.push(`${container}/${log[0]}`);
      }
    }
    scan.isComplete = this.pods.expectedLogs(folder).every((log) => scan.logs.includes(log));
    return scan.logs;
  }

  private forget(folder: string): void {
    for (const watch of this.scans.get(folder)?.watches ?? []) watch?.close();
    this.scans.delete(folder);
  }
}
