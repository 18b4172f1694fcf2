import { createHash } from 'node:crypto';
import { chmodSync, existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '@orrery/cluster/basics';
import { DiskFullError, errorMessage } from '@orrery/runtime';
import { AdminTimeoutError, askAdmin } from '../channels/admin/admin-socket.driver.ts';
import { timedOut, WaitTimeoutError } from '../channels/admin/wait-timeout.ts';
import { clusterMarks, contentsOf, isClusterEntry } from '../data-directory/cluster-entries.ts';
import { type ClusterRecord, type CreationState, creationStateOf, type Way } from '../data-directory/cluster-record.ts';
import { otherLaunchers, whileLocked } from '../data-directory/folder-lock.driver.ts';
import { makeDataFolder } from '../data-directory/folder-owner.driver.ts';
import { fullDiskIn } from '../data-directory/free-space.driver.ts';
import { runtimeOptionsFile } from '../data-directory/initial-snapshot.ts';
import type { Cluster } from '../data-directory/known-clusters.driver.ts';
import { removedIfKilled } from '../data-directory/owner.driver.ts';
import { lifetimeWith, readRecord, recordFile, updateRecord } from '../data-directory/record-file.driver.ts';
import { removeEntries } from '../data-directory/remove-data.driver.ts';
import { checkFormat } from '../data-directory/stored-spec.driver.ts';
import { interruptible } from '../terminal/interruption.driver.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { StartError } from './native/launch.driver.ts';

/** One way to create a cluster, or to resume one. */
export interface Creation {
  readonly way: Way;
  /** What `vacate` has returned, and the command has accepted. */
  readonly found?: readonly string[];
  readonly ephemeral?: boolean;
  /** Writes what the first start needs, durably. Whatever it writes is deleted if it does not finish. */
  readonly fill?: ((signal: AbortSignal) => Promise<void>) | undefined;
  /** Resolves with the process ID of the launcher, when the cluster is ready. */
  readonly launch?: ((signal?: AbortSignal) => Promise<number | undefined>) | undefined;
  /** After a failed launch, by default the data stays, and the services stop if the launch has timed out. */
  readonly afterFailure?: 'delete' | 'keepTrying' | undefined;
  readonly timeoutMs?: number;
}

const digest = createHash('sha256')
  .update(JSON.stringify([process.cwd(), ...process.argv.slice(2)]))
  .digest('hex');
const pollIntervalMs = 100;
/** The change of the record after which no command is creating the cluster. */
const finished: ClusterRecord = { creation: undefined };

// Loaded where needed: whatever a command loads delays the cluster's own start.
const stopping = () => import('./stop-cluster.driver.ts');

/** Whether the same command line has filled this directory, and was killed before it had reported its result. */
export function isRepeat(root: string): boolean {
  const record = readRecord(root);
  return creationStateOf(record) === 'filled' && record.creation?.digest === digest;
}

/**
 * Deletes what a killed command of the same way has half written, and returns the entries that this one has to use or refuse. Throws `UsageError` where
 * another way has not finished, and `FolderLockedError`.
 */
export async function vacate(root: string, way: Way | undefined, terminal: Terminal): Promise<string[]> {
  if (creationStateOf(readRecord(root)) === 'filling')
    await whileLocked(root, partnersIn(root), async () => {
      const { creation, unfilled } = readRecord(root);
      // Its command may have finished meanwhile.
      if (!unfilled) return;
      // Before 0.5.0, only `up --from` filled a directory, and recorded no way.
      const isSameWay = creation ? creation.way === way : way !== undefined;
      if (!isSameWay)
        throw new UsageError(
          `the creation of ${root} has not finished; repeat orrery ${creation?.way ?? 'up --from FILE'}`,
        );
      await discard(root, unfilled, terminal);
    });
  return isRepeat(root) ? [] : contentsOf(root);
}

/** Locks the data directory, fills it, launches the cluster, and undoes that after a failure. After a crash at any point, the same command completes it. */
export async function createCluster(
  cluster: Cluster,
  creation: Creation,
  terminal: Terminal,
): Promise<number | undefined> {
  const { root } = cluster;
  const { way, found, ephemeral, launch, afterFailure } = creation;
  // Before the first update of the record, which would migrate the directory.
  checkFormat(root);
  const isNewDirectory = !existsSync(root);
  makeDataFolder(root);
  return whileLocked(root, partnersIn(root), async () => {
    const [repeats, before] = [isRepeat(root), contentsOf(root)];
    const fill = repeats ? undefined : creation.fill;
    if (fill && before.some((name) => isClusterEntry(name) && !found?.includes(name)))
      throw new UsageError(`another command has filled ${root} meanwhile`);
    if (repeats) terminal.note(`completing the interrupted orrery ${way}`);
    const message = `interrupted; ${cluster.name ?? root} was not created`;
    // Until the launcher runs, nothing else watches the owner.
    const unwatch = ephemeral && creation.fill ? removedIfKilled([root]) : undefined;
    const deletesAfterLaunch = fill !== undefined && afterFailure === 'delete';
    let state: CreationState = fill ? 'filling' : stateWithoutFill(root);
    try {
      // Volumes keep their modes, so only the directory keeps others from their data and setuid files.
      if (state === 'filling') chmodSync(root, 0o700);
      await updateRecord(root, { ...lifetimeWith(root, { ephemeral }), ...entering(state, way, before) });
      if (fill) await interruptible(fill, message);
      await updateRecord(root, { unfilled: undefined, ...(!launch && finished) });
      if (state === 'filling') state = 'filled';

      let pid = repeats ? await awaitLauncher(cluster, creation.timeoutMs) : undefined;
      if (launch) pid ??= await (deletesAfterLaunch ? interruptible(launch, message) : launch());
      await updateRecord(root, finished);
      return pid;
    } catch (error) {
      const kept = state === 'filling' || deletesAfterLaunch ? before : undefined;
      await undo(root, creation, kept, error, terminal).catch((failure: unknown) =>
        terminal.warn(`not undone: ${errorMessage(failure)}`),
      );
      if (isNewDirectory && kept) (await stopping()).removeIfEmpty(root);
      throw error instanceof DiskFullError
        ? new StartError(fullDiskIn(root) ?? error.message, { cause: error })
        : error;
    } finally {
      unwatch?.();
    }
  });
}

/** A cluster that has had a start is only resumed. */
function stateWithoutFill(root: string): 'filled' | 'launched' {
  return readRecord(root).resolved ? 'launched' : 'filled';
}

/** The change of the record with which this command begins in a state. `before` are the directory's entries. */
function entering(state: Exclude<CreationState, 'empty'>, way: Way, before: readonly string[]): ClusterRecord {
  if (state === 'launched') return {};
  return { creation: { way, digest }, unfilled: state === 'filling' ? before : undefined };
}

/** Docker's relay holds the lock while its container is stopped, and the launcher of a killed command may be starting. */
function partnersIn(root: string): number[] {
  return readRecord(root).docker || isRepeat(root) ? otherLaunchers(root).map(({ processId }) => processId) : [];
}

/** Of a killed command. `undefined` where there is none, or it exits. */
async function awaitLauncher({ root, adminSocket }: Cluster, timeoutMs = 0): Promise<number | undefined> {
  for (let [launcher] = otherLaunchers(root); launcher; [launcher] = otherLaunchers(root)) {
    try {
      await askAdmin(adminSocket, ['ready'], timeoutMs);
      return launcher.processId;
    } catch (error) {
      if (error instanceof AdminTimeoutError) throw await timedOut('the cluster to be ready', timeoutMs, adminSocket);
      await sleep(pollIntervalMs);
    }
  }
  return undefined;
}

/** With `kept`, it deletes all other entries that the command has written. */
async function undo(
  root: string,
  { ephemeral, afterFailure }: Creation,
  kept: readonly string[] | undefined,
  error: unknown,
  terminal: Terminal,
): Promise<void> {
  const { stopCluster, removeCluster } = await stopping();
  if (ephemeral) return stopCluster(root, terminal).then(() => removeCluster(root, terminal));
  // A full disk takes no record, and is freed all the same.
  await updateRecord(root, kept ? { unfilled: kept } : finished).catch(() => undefined);
  if (kept) return discard(root, kept, terminal);
  if (readRecord(root).docker || (error instanceof WaitTimeoutError && afterFailure !== 'keepTrying'))
    await stopCluster(root, terminal);
}

async function discard(root: string, kept: readonly string[], terminal: Terminal): Promise<void> {
  const { stopCluster, removeCluster } = await stopping();
  const way = readRecord(root).creation?.way;
  const { leftovers } = await stopCluster(root, terminal);
  if (leftovers) throw new UsageError(leftovers);
  // Elsewhere these are the user's, but a restore and a fork write them.
  const written = ['encryption.yaml', runtimeOptionsFile].filter((name) => !kept.includes(name));
  if (way === 'restore' || way === 'fork') await removeEntries(root, written);
  const others = kept.filter((name) => name !== recordFile);
  // What an earlier restore has written stays, with its version and its flags.
  const isRestored = kept.includes('services') && kept.some((name) => clusterMarks.includes(name));
  await removeCluster(root, terminal, isRestored ? [...others, recordFile] : others);
  if (!isRestored) return;
  const started = { docker: undefined, resolved: undefined, next: undefined, lifetime: undefined };
  await updateRecord(root, { ...started, ...finished, unfilled: undefined });
}
