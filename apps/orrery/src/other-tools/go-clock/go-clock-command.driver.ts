import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve, sep } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { replaceFile } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { ownRoot } from '../../host/own-package.ts';
import { cachePathOf } from '../../host/user-cache.driver.ts';
import { CaughtSignals, exitAs, runInForeground } from '../../terminal/foreground.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { appendGoFiles } from './append-go-files.ts';
import { editStandardLibrary, extendedFiles } from './standard-library-edits.ts';

const goVariables = ['GOVERSION', 'GOROOT', 'GOMODCACHE', 'GOFLAGS'] as const;
type Toolchain = Record<(typeof goVariables)[number], string>;

/** They end in `.txt`, because Go's tools descend into `node_modules`. */
const addedFiles = join(ownRoot, 'apps/orrery/go-clock');
/** `go env` may first download the toolchain that `go.mod` asks for. */
const goTimeoutMs = 300_000;

/** Prints the flag with which Go builds a binary that follows the cluster's clock, or runs a command with it in `GOFLAGS`. */
export async function goClock({ operands, terminal }: Call): Promise<void> {
  if (operands.length > 0) return runWithOverlay(operands, terminal);
  try {
    const go = toolchain();
    if (isDownloaded(go))
      throw new UsageError(
        `Go allows no overlay for the ${go.GOVERSION} that it has downloaded; use this form: orrery go-clock -- go build ./...`,
      );
    const flag = await writeOverlay(go, go.GOROOT);
    terminal.result({ flag }, flag);
  } catch (error) {
    // A shell ignores the exit status of $(…), and Go would build without the clock.
    if (!process.stdout.isTTY) terminal.print('-overlay=orrery-go-clock-failed');
    throw error;
  }
}

async function runWithOverlay(command: readonly string[], terminal: Terminal): Promise<void> {
  const go = toolchain();
  const root = isDownloaded(go) ? linkTo(go.GOROOT) : go.GOROOT;
  const flag = await writeOverlay(go, root);
  const variables = {
    GOFLAGS: `${go.GOFLAGS} ${/\s/.test(flag) ? `"${flag}"` : flag}`.trim(),
    ...(isDownloaded(go) && {
      GOROOT: root,
      GOTOOLCHAIN: 'local',
      PATH: `${join(root, 'bin')}${delimiter}${process.env.PATH}`,
    }),
  };
  const signals = new CaughtSignals();
  exitAs(await runInForeground(command, variables, signals, terminal).finally(() => signals.close()));
}

/** The one that Go selects in the current directory. */
function toolchain(): Toolchain {
  const result = spawnSync('go', ['env', '-json', ...goVariables], { encoding: 'utf8', timeout: goTimeoutMs });
  if (result.status !== 0)
    throw new UsageError(
      `orrery go-clock needs a working go on PATH: ${result.error?.message ?? result.stderr.trim()}`,
    );
  const go: Toolchain = JSON.parse(result.stdout);
  if (/-overlay=/.test(go.GOFLAGS) && !go.GOFLAGS.includes(join('orrery', 'go-clock')))
    throw new UsageError('GOFLAGS has an -overlay already, and Go takes only one');
  return go;
}

function isDownloaded({ GOROOT, GOMODCACHE }: Toolchain): boolean {
  return GOMODCACHE !== '' && GOROOT.startsWith(resolve(GOMODCACHE) + sep);
}

/** Gives a toolchain a path outside the module cache. */
function linkTo(root: string): string {
  const link = cachePathOf('go-clock', root);
  mkdirSync(dirname(link), { recursive: true });
  try {
    symlinkSync(root, link, 'junction');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  return link;
}

/** Returns the flag. */
async function writeOverlay({ GOVERSION }: Toolchain, root: string): Promise<string> {
  const files = editStandardLibrary(GOVERSION, (path) => readFileSync(join(root, 'src', path), 'utf8'));
  for (const [path, source] of Object.entries(files))
    if (extendedFiles.includes(path)) files[path] = appendGoFiles(source, additionsTo(dirname(path)));
  const directory = cachePathOf('go-clock', [root, files]);
  const replaced = Object.keys(files).map((path) => [join(root, 'src', path), join(directory, path)]);
  files['overlay.json'] = JSON.stringify({ Replace: Object.fromEntries(replaced) });
  // Another build may be reading them.
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    await replaceFile(join(directory, path), text, { mode: 0o644, syncs: false });
  }
  return `-overlay=${join(directory, 'overlay.json')}`;
}

function additionsTo(goPackage: string): Record<string, string> {
  const directory = join(addedFiles, goPackage);
  const names = readdirSync(directory).filter((name) => name.endsWith('.go.txt'));
  return Object.fromEntries(
    names.sort().map((name) => [basename(name, '.txt'), readFileSync(join(directory, name), 'utf8')]),
  );
}
