import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

const timeoutMs = 10_000;
let known: { readonly home: string; readonly base: string | undefined } | undefined;

/** Where `pip install --user` installs on macOS. Framework builds use `~/Library/Python/X.Y`, and only `python3` knows its build and version. */
export function macPythonUserBase(home: string, env: NodeJS.ProcessEnv): string | undefined {
  // On a Mac without Python, `python3` opens an installer's dialog.
  if (!existsSync(join(home, 'Library/Python'))) return undefined;
  if (known?.home !== home) {
    const { stdout } = spawnSync('python3', ['-m', 'site', '--user-base'], {
      env,
      encoding: 'utf8',
      timeout: timeoutMs,
    });
    known = { home, base: stdout?.trim() || undefined };
  }
  return known.base;
}
