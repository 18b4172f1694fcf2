import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, utimesSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { takeLock } from './process-lock.ts';

const root = join(import.meta.dirname, '../..');
/** What is built from the checkout reads none of these, and running the product writes its compile cache there. */
const ignored = /(node_modules|dist[\\/](programs|page|from-bundle)|\.tsbuildinfo|\.test\.ts)$/;
/** Since a result was last asked for: that test, or another run, may still use it. */
const outdatedKeptMs = 3600 * 1000;

/** All that the package and the images are made of. */
export const productInputs = [
  'apps',
  'clients',
  'libs',
  'proto',
  'k8s-manifests',
  'tools/bundle',
  'package.json',
  'package-lock.json',
];

export interface Recipe {
  /** Builds of one kind take turns, so that they do not repeat each other's work in a shared cache. */
  readonly kind: string;
  /** Files and directories of the checkout. */
  readonly inputs: readonly string[];
  /** Whatever else decides the result. */
  readonly settings?: readonly string[];
}

/** The directory that `build` has filled. All test processes share it until an input changes, and must not write to it. */
export async function builtOnce(
  { kind, inputs, settings = [] }: Recipe,
  build: (directory: string) => Promise<unknown>,
): Promise<string> {
  const cache = join(root, 'node_modules/.cache/orrery', kind);
  const stamps = inputs.flatMap((path) => stampsOf(resolve(root, path)));
  const directory = join(cache, hash('sha256', [...settings, ...stamps].join()).slice(0, 16));
  if (existsSync(directory)) {
    utimesSync(directory, new Date(), new Date());
    return directory;
  }
  const release = await takeLock(`${cache}.lock`);
  try {
    if (existsSync(directory)) return directory;
    const draft = `${directory}.${process.pid}`;
    rmSync(draft, { recursive: true, force: true });
    mkdirSync(draft, { recursive: true });
    removeOutdated(cache);
    await build(draft);
    renameSync(draft, directory);
    return directory;
  } finally {
    release();
  }
}

function stampsOf(path: string): string[] {
  if (ignored.test(path)) return [];
  const stats = statSync(path);
  if (!stats.isDirectory()) return [`${path} ${stats.size} ${stats.mtimeMs}`];
  return readdirSync(path).flatMap((name) => stampsOf(join(path, name)));
}

function removeOutdated(cache: string): void {
  for (const path of readdirSync(cache).map((name) => join(cache, name)))
    if (statSync(path).mtimeMs < Date.now() - outdatedKeptMs) rmSync(path, { recursive: true, force: true });
}
