import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { batchArguments, batchFileOf } from './batch-file.ts';

/** `spawn` for a command that a user has named. On Windows that may be a batch file, such as `npm.cmd`, which only cmd.exe can run. */
export function spawnCommand(
  command: string,
  args: readonly string[],
  options: Omit<SpawnOptions, 'cwd'>,
): ChildProcess {
  const batchFile = process.platform === 'win32' && batchFileOf(command, options.env ?? process.env, existsSync);
  if (!batchFile) return spawn(command, args, options);
  return spawn(process.env.ComSpec ?? 'cmd.exe', batchArguments(batchFile, args), {
    ...options,
    windowsVerbatimArguments: true,
  });
}
