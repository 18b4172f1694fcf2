import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { onProcessEnd, processFacts, terminateSelf, UsageError } from '@orrery/cluster/basics';
import { wholeNumber } from '../command-line/option-values.ts';
import { ownProgram } from '../host/own-package.ts';
import { otherLaunchers } from './folder-lock.driver.ts';

/** The process id in `--owner`. Throws `UsageError`. */
export function livingOwner(typed: string, flag = 'owner'): number {
  const pid = wholeNumber(flag, typed, 1, 2 ** 31 - 1);
  if (processFacts(pid) === undefined) throw new UsageError(`--${flag}: there is no process ${typed}`);
  return pid;
}

/** Runs `orrery down` in each directory if this process ends before it has called the returned function. That removes the ephemeral ones. */
export function removedIfKilled(roots: readonly string[]): () => void {
  if (process.platform === 'win32') return () => undefined;
  const script =
    'read -r _ && exit; node=$1 orrery=$2; shift 2; for root; do "$node" "$orrery" down --data "$root"; done';
  const guard = spawn('/bin/sh', ['-c', script, 'sh', process.execPath, ownProgram, ...roots], {
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // Without the guard, `orrery down` still removes them.
  for (const emitter of [guard, guard.stdin]) emitter.on('error', () => undefined);
  guard.unref();
  return () => void guard.stdin.end('\n');
}

/** Stops the cluster of this process when `owner` ends. `orrery down` then clears away what a cluster cannot while it runs; also after a signal. */
export function endWithOwner(owner: number, root: string): void {
  const down = (): void => {
    // After an upgrade, the directory is the new launcher's.
    if (otherLaunchers(root).length === 0) startDown(root);
  };
  for (const signal of ['SIGTERM', 'SIGINT']) {
    process.once(signal, () => {
      process.off('exit', down).once('exit', down);
      // Early in its start the cluster does not listen for signals yet.
      if (process.listenerCount(signal) === 0) process.exit(1);
    });
  }
  onProcessEnd(owner, terminateSelf).unref();
}

/** Removes the folder of this process's ephemeral cluster when the process exits. Windows keeps a folder while a log in it is open, so `orrery down` does it there. */
export function removeAtExit(root: string): void {
  process.once('exit', () =>
    process.platform === 'win32' ? startDown(root) : rmSync(root, { recursive: true, force: true }),
  );
}

function startDown(root: string): void {
  spawn(process.execPath, [ownProgram, 'down', '--data', root], {
    cwd: '/',
    detached: true,
    windowsHide: true,
    stdio: 'ignore',
  }).unref();
}
