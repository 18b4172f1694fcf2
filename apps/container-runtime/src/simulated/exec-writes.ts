import { statev1 } from '@orrery/proto';
import type { Host, Milliseconds } from '@orrery/runtime';
import { execWritesFolders, isPlainUid } from '@orrery/service';
import { NotUnderstood, type ShellFiles } from './shell/shell-world.ts';
import type { SimulatedFiles } from './simulated-files.ts';

/** A script may have waited for an earlier content, but a probe writes its file for ever. */
const writesOfPathMax = 8;

type Run = Pick<statev1.ExecWrite, 'container' | 'containerId'>;

/** What `kubectl exec`, probes and hooks have written in one pod. No replayed script writes that again, so snapshots include it. */
export class ExecWrites {
  private writes: statev1.ExecWrite[] = [];
  private unrepeated: statev1.ExecWrite[] = [];
  private isUnsaved = false;
  private work: Promise<void> | undefined;

  constructor(
    private readonly host: Pick<Host, 'disk' | 'clock' | 'logger'>,
    private readonly podUid: string,
  ) {}

  get isEmpty(): boolean {
    return this.writes.length === 0;
  }

  /** For a pod that is recreated from its status. */
  load(): Promise<void> {
    return (
      this.work ??
      this.onDisk(async (current, restored) => {
        const { disk } = this.host;
        const saved = await disk.readFile(restored);
        const bytes = saved ?? (await disk.readFile(current));
        if (saved) await disk.writeFile(current, saved).then(() => disk.remove(restored));
        this.writes = bytes ? statev1.ExecWrites.decode(bytes).writes : [];
        this.unrepeated = [...this.writes];
      })
    );
  }

  /** `files`, as an exec in this run sees them. */
  recording(run: Run, files: SimulatedFiles): ShellFiles {
    const note = (kind: string, path: string, content: Uint8Array = new Uint8Array()) => {
      const owner = files.ownerOf(path);
      const timeMs = Math.floor(this.host.clock.now());
      if (owner !== 'host') this.add({ ...run, kind, path, content, timeMs, isInVolume: owner === 'pod' });
    };
    return {
      read: (path) => files.read(path),
      list: (path) => files.list(path),
      absence: (path) => files.absence(path),
      isReadOnly: (path) => files.isReadOnly(path),
      denies: (access, path) => files.denies(access, path),
      write: async (path, content) => {
        const isWritten = await files.write(path, content);
        if (isWritten) note('file', path, content);
        return isWritten;
      },
      makeDirectory: (path) => files.makeDirectory(path).then(() => note('directory', path)),
      remove: (path) => files.remove(path).then(() => note('removed', path)),
      markUnknownWrites: (path) => {
        files.markUnknownWrites(path);
        if (path !== undefined) note('unknown', path);
      },
    };
  }

  /** Writes again what this run had got by `until`, and what the container's earlier runs have left in volumes. */
  async repeat(run: Run, files: ShellFiles, startedAt: Milliseconds, until: Milliseconds): Promise<void> {
    const isDue = ({ container, containerId, isInVolume, timeMs }: statev1.ExecWrite) =>
      containerId === run.containerId
        ? timeMs < until
        : container === run.container && isInVolume && timeMs <= startedAt + 1000;
    const due = this.unrepeated.filter(isDue);
    this.unrepeated = this.unrepeated.filter((write) => !isDue(write));
    for (const { kind, path, content } of due) {
      try {
        if (kind === 'file') await files.write(path, content);
        else if (kind === 'directory') await files.makeDirectory(path);
        else if (kind === 'removed') await files.remove(path);
        else files.markUnknownWrites(path);
      } catch (error) {
        if (!(error instanceof NotUnderstood)) throw error;
        this.host.logger.warn('file not restored', { pod: this.podUid, path, error });
      }
    }
  }

  save(): Promise<void> | undefined {
    if (!this.isUnsaved) return this.work;
    this.isUnsaved = false;
    const bytes = statev1.ExecWrites.encode({ writes: this.writes }).finish();
    return this.onDisk((current) => this.host.disk.writeFile(current, bytes));
  }

  remove(): Promise<void> {
    this.isUnsaved = false;
    return this.onDisk((current) => this.host.disk.remove(current));
  }

  private add(write: statev1.ExecWrite): void {
    const earlier = this.writes.filter(({ container, path }) => container === write.container && path === write.path);
    // The first stays: it is the one that a script is most likely to have waited for.
    if (earlier.length >= writesOfPathMax) this.writes = this.writes.filter((one) => one !== earlier[1]);
    this.writes.push(write);
    this.isUnsaved = true;
  }

  /** One at a time. A failure does not fail the container. */
  private onDisk(act: (current: string, restored: string) => Promise<void>): Promise<void> {
    const { podUid, work = Promise.resolve() } = this;
    if (!isPlainUid(podUid)) return work;
    this.work = work
      .then(() => act(`${execWritesFolders.current}/${podUid}`, `${execWritesFolders.restored}/${podUid}`))
      .catch((error: unknown) => this.host.logger.warn('files of execs not saved or loaded', { pod: podUid, error }));
    return this.work;
  }
}
