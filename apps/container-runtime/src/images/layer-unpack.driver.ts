import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  closeSync,
  ftruncateSync,
  lchownSync,
  linkSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  type Stats,
  symlinkSync,
  unlinkSync,
  utimesSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { SparsePart } from '@orrery/runtime/tar';
import { readTar, type TarEntry } from '@orrery/runtime/tar';
import { resolveInRoot } from './scoped-path.driver.ts';

const whiteout = '.wh.';
const opaque = '.wh..wh..opq';
/** Attributes by which overlayfs itself remembers what a layer changes; an image has no say in them. */
const overlayAttributes = /^(trusted|user)\.overlay\./;

/**
 * Applies a layer (a tar archive) to the folder that shows the layers below it: members are written, whiteouts delete. In an overlay mount
 * the kernel notes the deletions in its own form. Nothing outside of `root` is touched, whatever the archive says. Answers what could not be
 * carried over. Works without pause between reads, so it belongs into a process of its own.
 */
export async function unpackLayer(tar: AsyncIterable<Uint8Array>, root: string): Promise<string[]> {
  const layer = new LayerWriter(root);
  // The diff ID shows whether the layer is whole.
  for await (const entry of readTar(tar, { mayLackPadding: true })) await layer.apply(entry);
  return layer.finish();
}

class LayerWriter {
  private readonly asRoot = process.geteuid?.() === 0;
  /** Those that were left out, because no user namespace may create them. */
  private readonly devices: string[] = [];
  private readonly written = new Set<string>();
  private readonly folders: { path: string; mtime: number }[] = [];
  private readonly attributes = new Map<string, ReadonlyMap<string, Uint8Array>>();
  /** Where folders of the archive really are; forgotten when a link may lead elsewhere. */
  private readonly parents = new Map<string, string>();

  constructor(private readonly root: string) {}

  async apply(entry: TarEntry): Promise<void> {
    const name = basename(entry.path);
    const parent = await this.parentOf(entry.path);
    if (name === opaque) this.emptyFolder(parent);
    else if (name.startsWith(whiteout)) this.removeBelow(join(parent, name.slice(whiteout.length)), parent);
    else {
      mkdirSync(parent, { recursive: true });
      const path = name === '' || name === '.' || name === '..' ? this.root : join(parent, name);
      if (path === this.root || path.startsWith(`${this.root}/`)) await this.write(entry, path);
    }
  }

  /** Folders get their times last, as every file in them changes these; attributes do, as a change of owner takes them away. */
  finish(): string[] {
    const problems = setAttributes([...this.attributes].filter(([path]) => statOf(path)));
    for (const { path, mtime } of this.folders.reverse())
      if (statOf(path)?.isDirectory()) utimesSync(path, mtime, mtime);
    return problems.concat(this.devices.length > 0 ? `devices were left out: ${this.devices.join(', ')}` : []);
  }

  private async parentOf(path: string): Promise<string> {
    const folder = dirname(path);
    const known = this.parents.get(folder);
    if (known !== undefined) return known;
    const found = await resolveInRoot(this.root, folder, { followLast: true });
    this.parents.set(folder, found);
    return found;
  }

  private async write(entry: TarEntry, path: string): Promise<void> {
    const before = statOf(path);
    if (before && !(before.isDirectory() && entry.type === 'directory') && path !== this.root) this.remove(path);
    if (entry.type.endsWith('Device') && isInUserNamespace()) return void this.devices.push(entry.path);
    // A hard link may be one to a symbolic link.
    if (entry.type === 'symlink' || entry.type === 'hardlink') this.parents.clear();
    await this.make(entry, path, before);
    // A hard link has its owner and mode from the file that it is.
    if (this.asRoot && entry.type !== 'hardlink') setOwner(path, entry);
    // After the owner, because a change of owner clears the set-user-id bit.
    if (entry.type !== 'symlink' && entry.type !== 'hardlink') chmodSync(path, entry.mode);
    if (entry.type === 'directory') this.folders.push({ path, mtime: entry.mtime });
    else lutimesSync(path, entry.mtime, entry.mtime);
    if (entry.attributes.size > 0) this.attributes.set(path, entry.attributes);
    else this.attributes.delete(path);
    for (let up = path; up.length > this.root.length && !this.written.has(up); up = dirname(up)) this.written.add(up);
  }

  private async make(entry: TarEntry, path: string, before: Stats | undefined): Promise<void> {
    switch (entry.type) {
      case 'directory':
        if (!before?.isDirectory()) mkdirSync(path);
        return;
      case 'file':
        return writeFile(entry, path);
      case 'symlink':
        return symlinkSync(entry.linkTarget, path);
      case 'hardlink':
        return linkSync(await resolveInRoot(this.root, entry.linkTarget, { followLast: false }), path);
      case 'fifo':
        execFileSync('mkfifo', [path]);
        return;
      case 'characterDevice':
      case 'blockDevice': {
        const kind = entry.type === 'blockDevice' ? 'b' : 'c';
        execFileSync('mknod', [path, kind, String(entry.deviceMajor), String(entry.deviceMinor)]);
        return;
      }
    }
  }

  /** Whiteouts speak of the layers below only: what this layer brought stays. */
  private emptyFolder(folder: string): void {
    if (!statOf(folder)?.isDirectory()) return;
    for (const name of readdirSync(folder)) {
      const path = join(folder, name);
      if (this.written.has(path)) this.emptyFolder(path);
      else this.remove(path);
    }
  }

  private removeBelow(path: string, parent: string): void {
    if (dirname(path) !== parent || path === parent) return;
    if (!this.written.has(path)) this.remove(path);
  }

  private remove(path: string): void {
    this.parents.clear();
    try {
      // Node 24's `rmSync` skips a symbolic link whose target is not on the host, which is usual in an image.
      unlinkSync(path);
    } catch {
      rmSync(path, { recursive: true, force: true });
    }
  }
}

function isInUserNamespace(): boolean {
  return (
    statOf('/proc/self/uid_map') !== undefined && !readFileSync('/proc/self/uid_map', 'utf8').includes('4294967295')
  );
}

function setOwner(path: string, { path: name, uid, gid }: TarEntry): void {
  try {
    lchownSync(path, uid, gid);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'EINVAL') throw cause;
    throw new Error(
      `the owner of ${name}, ${uid}:${gid}, is outside the subordinate range of this rootless cluster: widen it in /etc/subuid and /etc/subgid`,
      { cause },
    );
  }
}

async function writeFile({ content, sparse, size }: TarEntry, path: string): Promise<void> {
  const file = openSync(path, 'wx', 0o600);
  try {
    const places = placesOf(sparse?.parts ?? [{ offset: 0, length: size }]);
    for await (const chunk of content) {
      for (let at = 0; at < chunk.length;) {
        const place = places(chunk.length - at);
        for (let done = 0; done < place.length;)
          done += writeSync(file, chunk, at + done, place.length - done, place.offset + done);
        at += place.length;
      }
    }
    if (sparse) ftruncateSync(file, size);
  } finally {
    closeSync(file);
  }
}

/** Answers where the next bytes of the content belong, at most as many as asked for. */
function placesOf(parts: readonly SparsePart[]): (lengthMax: number) => SparsePart {
  let index = 0;
  let used = 0;
  return (lengthMax) => {
    while (used >= (parts[index]?.length ?? Number.POSITIVE_INFINITY)) {
      index++;
      used = 0;
    }
    const part = parts[index];
    if (!part) throw new Error('a sparse file has more content than its map says');
    const length = Math.min(lengthMax, part.length - used);
    used += length;
    return { offset: part.offset + used - length, length };
  };
}

/** With one program for the whole layer. A file system or a machine that cannot keep attributes costs these, not the image. */
function setAttributes(files: readonly (readonly [string, ReadonlyMap<string, Uint8Array>])[]): string[] {
  const texts = files.map(([path, attributes]) => {
    const lines = [...attributes]
      .filter(([name]) => !overlayAttributes.test(name))
      .map(([name, value]) => `${quoted(name)}=0s${Buffer.from(value).toString('base64')}\n`);
    return lines.length === 0 ? '' : `# file: ${quoted(path)}\n${lines.join('')}\n`;
  });
  const input = texts.join('');
  if (input === '') return [];
  const { error, status, stderr } = spawnSync('setfattr', ['-h', '--restore=-'], { input, encoding: 'utf8' });
  if (error) return ['extended attributes were left out: there is no setfattr (Debian: attr)'];
  return status === 0 ? [] : [`extended attributes were left out: ${stderr.trim()}`];
}

/** As `getfattr` writes what would break its lines. */
function quoted(text: string): string {
  return text.replace(/[\\=\n\r]/g, (char) => `\\${char.charCodeAt(0).toString(8).padStart(3, '0')}`);
}

function statOf(path: string): Stats | undefined {
  return lstatSync(path, { throwIfNoEntry: false });
}
