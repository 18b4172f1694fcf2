import type { ChildProcess as NodeChild } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { hasCode } from '../disk/system-error.ts';
import { CommandNotFoundError, type ProcessExit } from './processes.ts';

/** Resolves when the child runs. Throws `CommandNotFoundError`. */
export function started(child: NodeChild, command: string): Promise<void> {
  return new Promise((resolve, reject) => {
    child.once('spawn', resolve);
    child.once('error', (error) => {
      const missing = hasCode(error, 'ENOENT') || hasCode(error, 'EACCES');
      reject(missing ? new CommandNotFoundError(command, { cause: error }) : error);
    });
  });
}

/** How the child ends. `close`: told when its output has been read, too. */
export function exitOf(child: NodeChild, event: 'exit' | 'close' = 'close'): Promise<ProcessExit> {
  return new Promise((resolve) => {
    child.once(event, (exitCode: number | null, signal: string | null) => {
      if (signal !== null) resolve({ kind: 'signalled', signal });
      else resolve({ kind: 'exited', exitCode: exitCode ?? 0 });
    });
  });
}

/** What Node needs to run a module of a checkout from its sources. */
export function sourceFlags(): string[] {
  return ['--conditions=source', `--import=${new URL('../../../../tools/typescript/register.mjs', import.meta.url)}`];
}

/**
 * The command that runs a program of ours, a module beside the one with `moduleUrl`, in a Node process of its own. From the sources, as
 * tests run, Node has to read TypeScript.
 */
export function nodeProgram(moduleUrl: string, name: string): { readonly command: string; readonly args: string[] } {
  const isSource = moduleUrl.endsWith('.ts');
  const path = fileURLToPath(new URL(`./${name}.${isSource ? 'ts' : 'js'}`, moduleUrl));
  return { command: process.execPath, args: [...(isSource ? sourceFlags() : []), path] };
}
