import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { threadStates } from '@orrery/runtime';
import { containerMembers, signalEach } from './container-members.driver.ts';

/** Continues the processes of its input when that ends, which it also does when the owner is killed. */
const thawScript = `trap '' INT TERM HUP; pids=; while read -r line; do pids="$line $pids"; done; kill -s CONT $pids`;
/** The kernel reports to nobody but the parent that a process has stopped. */
const checkIntervalMs = 5;
/** The parent of a stopped `vfork` child stays in uninterruptible sleep, and cannot stop. */
const checksPerAttempt = 400;
const recheckIntervalMs = 250;

/** Tells the thawing process of processes before they are stopped. */
type Note = (pids: number[]) => Promise<unknown>;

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
      if (await freeze(folders, note, signal)) return await keepingFrozen(folders, note, work());
    } finally {
      thaw.stdin.end();
      await thawed;
    }
  }
}

/** An exec that was on its way when the containers froze enters its container afterwards. */
async function keepingFrozen<T>(folders: readonly string[], note: Note, work: Promise<T>): Promise<T> {
  let isOver = false;
  const over = Promise.allSettled([work]).then(() => {
    isOver = true;
  });
  for (let delay = checkIntervalMs; !isOver; delay = Math.min(2 * delay, recheckIntervalMs)) {
    await stopRunning(folders, note);
    await Promise.race([over, sleep(delay)]);
  }
  return work;
}

/** Returns how many processes it has signalled. */
async function stopRunning(folders: readonly string[], note: Note): Promise<number> {
  const running = containerMembers(folders).filter((pid) => /[^TtZX]/.test(threadStates(pid)));
  if (running.length > 0) await note(running);
  signalEach(running, 'SIGSTOP');
  return running.length;
}

/** Done after two looks in a row without a running process: one may have forked while the first listed them. */
async function freeze(folders: readonly string[], note: Note, signal: AbortSignal): Promise<boolean> {
  for (let [check, quiet] = [0, 0]; check < checksPerAttempt; check++) {
    quiet = (await stopRunning(folders, note)) === 0 ? quiet + 1 : 0;
    if (quiet === 2) return true;
    await sleep(checkIntervalMs, undefined, { signal });
  }
  return false;
}
