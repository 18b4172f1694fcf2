import { execFileSync } from 'node:child_process';
import {
  lstat,
  mkdir,
  mkdtemp,
  open,
  readdir,
  readFile,
  readlink,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type TarMember, writeTar } from '@orrery/runtime/tar';
import { unpackLayer } from './layer-unpack.driver.ts';

describe('unpacking a layer', () => {
  let folder: string;
  let root: string;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'layer-'));
    root = join(folder, 'root');
    await mkdir(root);
  });
  afterEach(() => rm(folder, { recursive: true }));

  /** In pieces of a size that fits nothing, as a network has them. */
  async function* pieces(bytes: Uint8Array) {
    for (let at = 0; at < bytes.length; at += 777) yield bytes.subarray(at, at + 777);
  }
  const unpack = (...members: TarMember[]) => unpackLayer(pieces(writeTar(members)), root);
  const file = (path: string, text = path, mode = 0o644): TarMember => ({
    path,
    type: 'file',
    mode,
    content: Buffer.from(text),
  });

  it("accepts an end right after the last file's content, but not within it", async () => {
    const tar = writeTar([file('last', 'whole')]);
    await expect(unpackLayer(pieces(tar.subarray(0, 516)), root)).rejects.toThrow('cut off');
    for (const length of [517, 600]) {
      await unpackLayer(pieces(tar.subarray(0, length)), root);
      expect(await readFile(join(root, 'last'), 'utf8')).toBe('whole');
    }
  });

  it('writes files, folders and links with their modes', async () => {
    const long = `deep/${'long-name-'.repeat(15)}`;
    await unpack(
      { path: 'bin/', type: 'directory', mode: 0o750 },
      file('bin/tool', 'x'.repeat(2000), 0o4755),
      { path: 'bin/link', type: 'symlink', linkTarget: '/bin/tool' },
      { path: 'bin/hard', type: 'hardlink', linkTarget: 'bin/tool' },
      file(long),
    );
    expect((await lstat(join(root, 'bin'))).mode & 0o7777).toBe(0o750);
    expect((await lstat(join(root, 'bin/tool'))).mode & 0o7777).toBe(0o4755);
    expect(await readlink(join(root, 'bin/link'))).toBe('/bin/tool');
    expect((await lstat(join(root, 'bin/hard'))).ino).toBe((await lstat(join(root, 'bin/tool'))).ino);
    expect(await readFile(join(root, long), 'utf8')).toBe(long);
  });

  it('deletes what whiteouts name, and of an opaque folder what lies below, never what came with the layer', async () => {
    await unpack(file('a/old'), file('a/kept'), file('b/old'), file('b/sub/old'));
    await unpack(file('a/.wh.old', ''), file('b/new'), file('b/.wh..wh..opq', ''));
    expect(await readdir(join(root, 'a'))).toEqual(['kept']);
    expect(await readdir(join(root, 'b'))).toEqual(['new']);
  });

  describe.each([
    ['a file that only the image has', '/only-in-image/multicall'],
    ['a directory', '../only-in-image'],
    ['itself', 'tool'],
  ])('over a symbolic link to %s', (_name, linkTarget) => {
    beforeEach(() => unpack(file('only-in-image/multicall'), { path: 'bin/tool', type: 'symlink', linkTarget }));

    it.each(['bin/.wh.tool', 'bin/.wh..wh..opq', '.wh.bin'])('deletes only the link for %s', async (path) => {
      await unpack(file(path, ''), file('bin/other'));
      expect(await readdir(join(root, 'bin'))).toEqual(['other']);
      expect(await readdir(join(root, 'only-in-image'))).toEqual(['multicall']);
    });

    it('replaces it with a file', async () => {
      await unpack(file('bin/tool', 'new'));
      expect(await readFile(join(root, 'bin/tool'), 'utf8')).toBe('new');
    });

    it('replaces it with another link', async () => {
      await unpack({ path: 'bin/tool', type: 'symlink', linkTarget: 'other' });
      expect(await readlink(join(root, 'bin/tool'))).toBe('other');
    });
  });

  it.each([
    ['a path that climbs', [file('../../outside/evil')]],
    ['an absolute path', [file('/outside/evil')]],
    [
      'a symbolic link of the same layer',
      [{ path: 'out', type: 'symlink' as const, linkTarget: '../outside' }, file('out/evil')],
    ],
    [
      'a hard link to a symbolic link, where a folder was looked for before',
      [
        file('b/.wh.x', ''),
        { path: 'a', type: 'symlink' as const, linkTarget: '../outside' },
        { path: 'b', type: 'hardlink' as const, linkTarget: 'a' },
        file('b/evil'),
      ],
    ],
    ['a whiteout that climbs', [file('../outside/.wh.precious', '')]],
    ['a whiteout of the parent', [file('x/.wh..', ''), file('.wh...', '')]],
  ])('touches nothing outside, whatever the archive says: %s', async (_name, members) => {
    await mkdir(join(folder, 'outside'));
    await writeFile(join(folder, 'outside', 'precious'), '');
    await unpack(...members);
    expect(await readdir(join(folder, 'outside'))).toEqual(['precious']);
    expect((await readdir(folder)).sort()).toEqual(['outside', 'root']);
  });

  it('follows a link of a lower layer only inside of the image', async () => {
    await mkdir(join(folder, 'outside'));
    await symlink(join(folder, 'outside'), join(root, 'out'));
    await unpack(file('out/evil'));
    expect(await readdir(join(folder, 'outside'))).toEqual([]);
  });

  describe('that GNU tar has written [needs linux, tar]', () => {
    const source = () => join(folder, 'source');
    const tar = (...args: string[]) => execFileSync('tar', ['-C', source(), '-cf', '-', ...args, '.']);
    beforeEach(() => mkdir(source()));

    it.each([
      ['its own format', '--format=gnu'],
      ['pax 0.0', '--format=pax', '--sparse-version=0.0'],
      ['pax 0.1', '--format=pax', '--sparse-version=0.1'],
      ['pax 1.0', '--format=pax', '--sparse-version=1.0'],
    ])('fills files with holes: %s', async (_name, ...format) => {
      const size = 4_000_000;
      const sparse = Buffer.alloc(size);
      // More parts than a header has room for.
      for (let at = 0; at < 40; at++) sparse.write(`part ${at}`, at * 100_000);
      const out = await open(join(source(), 'sparse'), 'w');
      for (let at = 0; at < 40; at++) await out.write(`part ${at}`, at * 100_000);
      await out.truncate(size);
      await out.close();
      await writeFile(join(source(), 'the-next'), 'whole');
      await unpackLayer(pieces(tar('--sparse', ...format)), root);
      expect((await readFile(join(root, 'sparse'))).equals(sparse)).toBe(true);
      expect((await stat(join(root, 'sparse'))).blocks * 512).toBeLessThan(size / 2);
      expect(await readFile(join(root, 'the-next'), 'utf8')).toBe('whole');
      expect((await readdir(root)).sort()).toEqual(['sparse', 'the-next']);
    });

    it('keeps extended attributes, but for those of the overlay [needs setfattr]', async () => {
      const path = join(source(), 'a = b');
      await writeFile(path, 'x');
      execFileSync('setfattr', ['-n', 'user.colour', '-v', '0x00ff0a3d', path]);
      const isRoot = process.geteuid?.() === 0;
      // CAP_NET_BIND_SERVICE, as setcap writes it.
      const capability = '0x0100000200040000000000000000000000000000';
      if (isRoot) {
        execFileSync('setfattr', ['-n', 'security.capability', '-v', capability, path]);
        execFileSync('setfattr', ['-n', 'trusted.overlay.redirect', '-v', '/elsewhere', path]);
      }
      expect(await unpackLayer(pieces(tar('--xattrs', '--xattrs-include=*')), root)).toEqual([]);
      const kept = execFileSync('getfattr', ['-d', '-m', '-', '-e', 'hex', '--absolute-names', join(root, 'a = b')]);
      const lines = kept.toString().trim().split('\n').slice(1).sort();
      expect(lines).toEqual([...(isRoot ? [`security.capability=${capability}`] : []), 'user.colour=0x00ff0a3d']);
    });
  });
});
