import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { containerMembers, signalEach, threadStates } from './container-members.driver.ts';

/** Continues the processes of its input when that ends, which it also does when the owner is killed. */
const thawScript = `trap '' INT TERM HUP; pids=; while read -r line; do pids="$line $pids"; done; kill -s CONT $pids`;
/** The kernel reports to nobody but the parent that a process has stopped. */
const checkIntervalMs = 5;
/** The parent of a stopped `vfork` child stays in uninterruptible sleep, and cannot stop. */
const checksPerAttempt = 400;

/**
 * Runs `work` while no process runs in the containers of these runtime folders. Parents stop before their children and continue after them, so that
 * none notices. The caller keeps new containers from starting.
 */
export async function whileFrozen<T>(
  runtimes: readonly string[],
  signal: AbortSignal,
  work: () => Promise<T>,
): Promise<T> {
  const folders: string[] = [];
  for (const parent of runtimes.map((runtime) => join(runtime, 'containers')))
    for (const id of await readdir(parent).catch(() => [])) folders.push(join(parent, id));
  for (;;) {
    const thaw = spawn('/bin/sh', ['-c', thawScript, 'orrery-thaw'], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    await once(thaw, 'spawn');
    const thawed = once(thaw, 'exit');
    const note = (pids: number[]) =>
      new Promise((resolve) => thaw.stdin.write(`${pids.toReversed().join(' ')}\n`, resolve));
    try {
      if (await freeze(folders, note, signal)) return await work();
    } finally {
      thaw.stdin.end();
      await thawed;
    }
  }
}

/** Done after two looks in a row without a running process: one may have forked while the first listed them. */
async function freeze(
  folders: readonly string[],
  note: (pids: number[]) => Promise<unknown>,
  signal: AbortSignal,
): Promise<boolean> {
  for (let [check, quiet] = [0, 0]; check < checksPerAttempt; check++) {
    const running = containerMembers(folders).filter((pid) => /[^TtZX]/.test(threadStates(pid)));
    quiet = running.length === 0 ? quiet + 1 : 0;
    if (quiet === 2) return true;
    await note(running);
    signalEach(running, 'SIGSTOP');
    await sleep(checkIntervalMs, undefined, { signal });
  }
  return false;
}
