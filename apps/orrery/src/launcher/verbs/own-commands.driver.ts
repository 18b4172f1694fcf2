import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ownProgram } from '../../host/own-package.ts';

/** The launcher's verb `upgrade-outcome`. Empty while the command runs. */
export interface CommandOutcome {
  readonly exitCode?: number;
  /** Its end. */
  readonly output?: string;
}

type Name = 'upgrade' | 'down';

const outputLengthMax = 2_000;
/** A shell notes the exit code, since this process does not live to see it. */
const script = 'umask 077; "$@" >"$0.out" 2>&1; echo $? >"$0.exit"';

/** Begins a command that ends this launcher, from the package that is installed at this one's path by now. */
export async function beginCommand(root: string, name: Name, flags: readonly string[] = []): Promise<void> {
  const stem = join(root, 'run', name);
  rmSync(`${stem}.exit`, { force: true });
  const command = [process.execPath, ownProgram, name, ...flags, '--data', root];
  const child = spawn('/bin/sh', ['-c', script, stem, ...command], { cwd: root, detached: true, stdio: 'ignore' });
  child.unref();
  await once(child, 'spawn');
}

/** Where `orrery upgrade --config` finds the `SharedSpec` of another server. */
export function offeredSpecFile(root: string): string {
  return join(root, 'run', 'offered-specification.json');
}

export function outcomeOf(root: string, name: Name): CommandOutcome {
  const stem = join(root, 'run', name);
  const exit = existsSync(`${stem}.exit`) && readFileSync(`${stem}.exit`, 'utf8');
  return exit
    ? { exitCode: Number(exit), output: readFileSync(`${stem}.out`, 'utf8').trim().slice(-outputLengthMax) }
    : {};
}
