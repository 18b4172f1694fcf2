import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { sourceCommit } from '../bundle/source-commit.ts';
import { licenseFiles, manualFolder } from './package-manual.ts';

const root = join(import.meta.dirname, '../..');
const cache = join(root, 'node_modules/.cache/orrery/packed');
const inputs = [
  'apps',
  'clients',
  'examples/controller-runtime',
  'libs',
  'proto',
  'k8s-manifests',
  'tools/bundle',
  'tools/pack',
  'package.json',
  'package-lock.json',
  manualFolder,
  ...licenseFiles,
];
/** Packing reads none of these, and running the product writes its compile cache there. */
const ignored = /(node_modules|dist[\\/](programs|page|from-bundle)|\.tsbuildinfo|\.test\.ts)$/;
/** Another run may still install an outdated package. */
const outdatedKeptMs = 3600 * 1000;

/** The path of the checkout's tarball. All test processes share it until a file that goes into it changes. */
export async function packedOnce(): Promise<string> {
  const stamps = inputs.flatMap((path) => stampsOf(join(root, path)));
  const directory = join(cache, hash('sha256', [sourceCommit(root), ...stamps].join()).slice(0, 16));
  const [tarball, lock] = [join(directory, 'orrery.tgz'), join(directory, 'lock')];
  mkdirSync(directory, { recursive: true });
  while (!existsSync(tarball)) {
    if (acquire(lock)) await pack(tarball).finally(() => rmSync(lock, { force: true }));
    else await setTimeout(200);
  }
  return tarball;
}

function stampsOf(path: string): string[] {
  if (ignored.test(path)) return [];
  const stats = statSync(path);
  if (!stats.isDirectory()) return [`${path} ${stats.size} ${stats.mtimeMs}`];
  return readdirSync(path).flatMap((name) => stampsOf(join(path, name)));
}

/** The lock only saves work: if two processes both take over from a dead holder, each renames a whole tarball into place. */
function acquire(lock: string): boolean {
  try {
    if (existsSync(lock)) process.kill(Number(readFileSync(lock, 'utf8')), 0);
  } catch {
    rmSync(lock, { force: true });
  }
  try {
    writeFileSync(lock, String(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

async function pack(tarball: string): Promise<void> {
  const draft = `${tarball}.${process.pid}`;
  mkdirSync(draft, { recursive: true });
  const env = {
    ...process.env,
    NODE_OPTIONS: '',
    npm_config_cache: join(draft, 'npm'),
    npm_config_update_notifier: 'false',
  };
  await promisify(execFile)(process.execPath, [join(import.meta.dirname, 'main.ts'), draft], { env });
  renameSync(join(draft, readdirSync(draft).find((name) => name.endsWith('.tgz')) ?? ''), tarball);
  rmSync(draft, { recursive: true });
  for (const path of readdirSync(cache).map((name) => join(cache, name)))
    if (statSync(path).mtimeMs < Date.now() - outdatedKeptMs) rmSync(path, { recursive: true, force: true });
}
