import { createHash, randomInt } from 'node:crypto';
import { mkdirSync, rmSync, statSync, watch, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { directoryIdentity, processFacts } from '@orrery/cluster/basics';
import { entriesOf } from '../host/entries-of.driver.ts';
import { explainingDenial } from './folder-owner.driver.ts';

/** A command holds the lock while it waits for its launcher. */
type Role = 'launcher' | 'command';

interface Holder {
  readonly role: string;
  readonly processId: number;
  /** As in `ProcessFacts`. */
  readonly startedAt: string;
}

const triesMax = 8;
const backoffMaxMs = 150;
const checkIntervalMs = 1_000;
/** Without a start time, as on Windows, a process id may have been reused. By this age a launcher is known by its admin socket. */
const unverifiedAgeMaxMs = 60_000;

/** Another process has the data directory. Nothing was changed. */
export class FolderLockedError extends Error {
  override readonly name = 'FolderLockedError';
  constructor(root: string, { processId }: Holder) {
    super(
      `a cluster is already running, starting or being upgraded in ${root}: process ${processId} has locked it; wait until orrery status shows the cluster, or that process has ended`,
    );
  }
}

/**
 * The lock of a data directory; Node has no flock(2). Each contender creates an empty file, and then looks for those of others, so of two at least one
 * sees the other. A file's name identifies its process and its directory: it is void after kill -9, and in a copy.
 */
export class FolderLock {
  private onLoss: (() => void) | undefined;

  private constructor(
    private readonly root: string,
    private readonly identity: string | undefined,
    private readonly file: string,
  ) {}

  /** `partners` are the ids of processes that hand the directory over to this one. Throws `FolderLockedError`. */
  static async acquire(root: string, role: Role, partners: readonly (number | undefined)[] = []): Promise<FolderLock> {
    mkdirSync(join(root, 'run'), { recursive: true, mode: 0o700 });
    const file = fileOf(root, { role, processId: process.pid, startedAt: processFacts(process.pid)?.startedAt ?? '' });
    for (let tries = 1; ; tries++) {
      writeFileSync(file, '', { mode: 0o600 });
      const other = otherHolders(root).find(({ processId }) => !partners.includes(processId));
      if (other === undefined) break;
      rmSync(file, { force: true });
      if (tries === triesMax) throw new FolderLockedError(root, other);
      await sleep(randomInt(backoffMaxMs));
    }
    for (const claim of claimsIn(root)) if (!claim.holder) rmSync(claim.file, { force: true });
    return new FolderLock(root, directoryIdentity(root), file);
  }

  release(): void {
    this.onLoss = undefined;
    rmSync(this.file, { force: true });
  }

  /** Calls `onLoss` when the directory has been moved, replaced or deleted. Watches until the process exits. */
  watch(onLoss: () => void): void {
    this.onLoss = onLoss;
    const check = () => this.check();
    setInterval(check, checkIntervalMs).unref();
    if (process.platform !== 'linux') return;
    try {
      for (const path of [this.root, this.file]) watch(path, check).on('error', check).unref();
    } catch {
      // The host has no inotify watches left; the timer notices a loss too.
    }
  }

  /** Looks for a loss now. */
  check(): void {
    if (this.isLost()) this.onLoss?.();
  }

  private isLost(): boolean {
    try {
      return directoryIdentity(this.root) !== this.identity || !statSync(this.file, { throwIfNoEntry: false });
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'ENOTDIR';
    }
  }
}

/** Runs a command's `work` with the lock. Throws `FolderLockedError` and `ForeignClusterError`. */
export async function whileLocked<T>(root: string, partners: readonly number[], work: () => Promise<T>): Promise<T> {
  const lock = await FolderLock.acquire(root, 'command', partners).catch(explainingDenial(root));
  return work().finally(() => lock.release());
}

/** Throws `FolderLockedError`. */
export function checkUnlocked(root: string): void {
  const [holder] = otherHolders(root);
  if (holder) throw new FolderLockedError(root, holder);
}

export function isLockedByOther(root: string): boolean {
  return otherHolders(root).length > 0;
}

/** The launchers that hold the lock, except this process. There are two during an upgrade. */
export function otherLaunchers(root: string): Holder[] {
  return otherHolders(root).filter(({ role }) => role === 'launcher');
}

function otherHolders(root: string): Holder[] {
  const isRecent = (file: string) =>
    Date.now() - (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0) < unverifiedAgeMaxMs;
  return claimsIn(root).flatMap(({ file, holder }) =>
    holder && holder.processId !== process.pid && (holder.startedAt !== '' || isRecent(file)) ? [holder] : [],
  );
}

/** A void lock file has no holder. */
function claimsIn(root: string): { file: string; holder?: Holder }[] {
  return entriesOf(join(root, 'run')).flatMap((name) => {
    const [, role, id] = /^(\w+)-(\d+)-\w+\.lock$/.exec(name) ?? [];
    if (role === undefined) return [];
    const [file, processId] = [join(root, 'run', name), Number(id)];
    const facts = processFacts(processId);
    const holder = facts && { role, processId, startedAt: facts.startedAt };
    return [holder && fileOf(root, holder) === file ? { file, holder } : { file }];
  });
}

function fileOf(root: string, { role, processId, startedAt }: Holder): string {
  const hash = createHash('sha256').update(`${directoryIdentity(root)} ${startedAt}`);
  return join(root, 'run', `${role}-${processId}-${hash.digest('hex').slice(0, 16)}.lock`);
}
