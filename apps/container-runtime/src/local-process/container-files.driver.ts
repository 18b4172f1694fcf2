import { existsSync, lstatSync, mkdirSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { dirname, join, sep } from 'node:path';
import { type Absence, NotUnderstood, type ShellFiles } from '../simulated/shell/shell-world.ts';
import { isFile } from './binary-files.driver.ts';
import { type Place, placeOf } from './container-paths.ts';
import type { ContainerSetup } from './process-launcher.ts';

const fileBytesMax = 1024 * 1024;

/** Creates what is missing of a place, and returns its path. Throws at a symlink, which could lead out of the cluster's directory. */
export function createPlace(place: Place, kind: 'file' | 'directory' | 'parents'): string {
  let path = place.base;
  for (const [index, name] of place.names.entries()) {
    if (name.includes(sep)) throw new Error(`${JSON.stringify(name)} is not a file name`);
    path = join(path, name);
    const wanted = index === place.names.length - 1 ? kind : 'directory';
    if (wanted === 'parents') break;
    const found = lstatSync(path, { throwIfNoEntry: false });
    if (found && !(wanted === 'file' ? found.isFile() : found.isDirectory()))
      throw new Error(`${JSON.stringify(path)} is ${found.isSymbolicLink() ? 'a symlink' : `not a ${wanted}`}`);
    if (found) continue;
    if (wanted === 'file') writeFileSync(path, '', { flag: 'wx' });
    else mkdirSync(path);
  }
  return path;
}

/** The files that the simulated shell shares with a local binary: the volumes and the container's own, but none of the host's. */
export class ContainerFiles implements ShellFiles {
  constructor(private readonly setup: Pick<ContainerSetup, 'root' | 'mounts'>) {}

  async read(path: string): Promise<Uint8Array | undefined> {
    const found = this.find(path);
    if (found === undefined || !isFile(found)) return undefined;
    if (statSync(found).size > fileBytesMax) throw new NotUnderstood(`the large file ${path}`);
    return readFile(found);
  }

  async list(path: string): Promise<readonly string[] | undefined> {
    const found = this.find(path);
    if (found === undefined || !statSync(found).isDirectory()) return undefined;
    return (await readdir(found)).filter((name) => !name.startsWith('..'));
  }

  absence(): Absence {
    return 'missing';
  }

  async write(path: string, content: Uint8Array): Promise<boolean> {
    const place = this.placeOf(path);
    if (!place.isReadOnly) writeFileSync(createPlace(place, 'file'), content);
    return !place.isReadOnly;
  }

  isReadOnly(path: string): boolean {
    return this.placeOf(path).isReadOnly;
  }

  async makeDirectory(path: string): Promise<void> {
    const place = this.placeOf(path);
    if (!place.isReadOnly) createPlace(place, 'directory');
  }

  async remove(path: string): Promise<void> {
    const place = this.placeOf(path);
    if (place.isReadOnly || place.names.length === 0 || this.find(dirname(path)) === undefined) return;
    await rm(createPlace(place, 'parents'), { recursive: true, force: true });
  }

  markUnknownWrites(): void {}

  /** Follows symlinks only within a volume. */
  private find(path: string): string | undefined {
    const { base, names } = this.placeOf(path);
    if (!existsSync(join(base, ...names))) return undefined;
    const found = realpathSync(join(base, ...names));
    return (found + sep).startsWith(realpathSync(base) + sep) ? found : undefined;
  }

  private placeOf(path: string): Place {
    return placeOf(path, this.setup.mounts, this.setup.root);
  }
}
