import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import {
  CutOffError,
  paxArchive,
  readTar,
  SparseMapError,
  type TarEntry,
  TarFormatError,
  type TarMember,
  writeTar,
} from '@orrery/runtime/tar';
import * as fc from 'fast-check';
import { checkedTree, type TreeRules, volumeRules } from './tree-check.ts';

const anyContent: TreeRules = { tops: ['a'], isContent: () => true };
const directory = (path: string): TarMember => ({ path, type: 'directory' });
const file = (path: string): TarMember => ({ path, type: 'file' });
const symlink = (path: string, linkTarget = '/etc'): TarMember => ({ path, type: 'symlink', linkTarget });
const hardlink = (path: string, linkTarget: string): TarMember => ({ path, type: 'hardlink', linkTarget });
const entriesOf = (tar: Uint8Array) => readTar(Readable.from([tar]), { encoding: 'latin1' });

/** The directories that lead to a path. */
function wayTo(path: string): TarMember[] {
  return path.includes('/') ? [...wayTo(posix.dirname(path)), directory(posix.dirname(path))] : [];
}

/** What GNU tar would be given. */
async function passedOn(
  entries: AsyncIterable<TarEntry>,
  rules: TreeRules,
  devices: string[] = [],
): Promise<TarEntry[]> {
  const passed: TarEntry[] = [];
  const tar = await buffer(paxArchive(checkedTree(entries, rules, (path) => devices.push(path))));
  for await (const entry of entriesOf(tar)) passed.push(entry);
  return passed;
}

async function* changed(members: TarMember[], change: Partial<TarEntry>): AsyncGenerator<TarEntry> {
  for await (const entry of entriesOf(writeTar(members))) yield entry.type === 'file' ? { ...entry, ...change } : entry;
}

/** Follows what the kernel would do with the entries, and fails if one could reach anything that they have not created. */
function expectConfined(entries: readonly TarEntry[]): void {
  const made = new Map<string, string>([['.', 'directory']]);
  for (const { path, type, linkTarget } of entries) {
    expect([posix.normalize(path), made.get(posix.dirname(path)), made.has(path)]).toEqual([path, 'directory', false]);
    expect(path).not.toMatch(/^(\/|\.\.(\/|$))/);
    if (type === 'hardlink') expect(linkTarget).not.toMatch(/^\/|(^|\/)\.\.(\/|$)/);
    if (type === 'hardlink') expect(wayTo(linkTarget).map((one) => made.get(one.path))).not.toContain('symlink');
    made.set(path, type === 'hardlink' ? (made.get(linkTarget) ?? 'file') : type);
  }
}

function rejected(error: unknown): TarEntry[] {
  if ([TarFormatError, CutOffError, SparseMapError].some((kind) => error instanceof kind)) return [];
  throw error;
}

it.each<[string, TarMember[], string]>([
  ['a parent directory', [file('a/../../x')], 'leads outside'],
  ['an absolute path', [file('/x')], 'leads outside'],
  ['a path through a symbolic link', [symlink('a/s'), file('a/s/x')], 'not in a directory'],
  ['a directory in place of a symbolic link', [symlink('a/s'), directory('a/s')], 'repeated'],
  ['a hard link to outside', [hardlink('a/h', '../x')], 'leads outside'],
  ['a hard link through a symbolic link', [symlink('a/s'), hardlink('a/t', 'a/s/passwd')], 'through a symbolic link'],
  ['the same by a second name', [symlink('a/s'), hardlink('a/t', 'a/s'), hardlink('a/u', 'a/t/passwd')], 'through a'],
  ['another top directory', [directory('b')], 'not expected'],
])('rejects %s', async (_, members, message) => {
  await expect(passedOn(entriesOf(writeTar([directory('a'), ...members])), anyContent)).rejects.toThrow(message);
});

it.each([
  ['a/volumes/pvc/link', true],
  ['a/pods/uid/volumes/kubernetes.io~empty-dir/scratch/link', true],
  ['a/pods/uid/saved/memory/scratch/link', true],
  ['a/host-paths/var/run', true],
  ['a/pods/uid/saved/memory/scratch', false],
  ['a/volumes', false],
  ['a/volumes/pvc', false],
  ['a/pods/uid', false],
  ['a/pods/uid/volumes/kubernetes.io~empty-dir/scratch', false],
  ['a/pods/uid/volumes/kubernetes.io~secret/token/link', false],
  ['a/logs/pod/main/0.log', false],
  ['a/host-paths/etc', false],
])('a symbolic link at %s of the volumes is accepted: %s', async (path, isAccepted) => {
  const passed = await passedOn(entriesOf(writeTar([...wayTo(path), symlink(path)])), volumeRules(['a'])).catch(
    rejected,
  );
  expect(passed.length > 0).toBe(isAccepted);
});

it('leaves out devices, except the whiteouts of layers', async () => {
  const members = [directory('a'), file('a/device')];
  const layers: TreeRules = { ...anyContent, overlayPrefix: 'user.overlay.' };
  const devices: string[] = [];
  expect(await passedOn(changed(members, { type: 'blockDevice' }), layers, devices)).toHaveLength(1);
  expect(await passedOn(changed(members, { type: 'characterDevice', deviceMajor: 1 }), layers, devices)).toHaveLength(
    1,
  );
  expect(await passedOn(changed(members, { type: 'characterDevice' }), layers, devices)).toHaveLength(2);
  expect(devices).toEqual(['a/device', 'a/device']);
});

it('rejects a sparse file whose map would make tar read the next member as content', async () => {
  const sparse = { size: 4096, parts: [{ offset: 0, length: 1024 }] };
  await expect(passedOn(changed([directory('a'), file('a/f')], { sparse }), anyContent)).rejects.toThrow(
    'does not match',
  );
});

it('passes on only what stays inside, whatever the members', async () => {
  const name = fc.constantFrom('a', 'a', 'b', 'b', 'c', '..', '.', '');
  const path = fc.array(name, { minLength: 1, maxLength: 2 }).map((names) => ['a', ...names].join('/'));
  const type = fc.constantFrom<TarMember['type']>('file', 'directory', 'symlink', 'hardlink');
  let accepted = 0;
  const property = fc.property(
    fc.array(fc.record({ path, type, linkTarget: path }), { maxLength: 3 }),
    async (members) => {
      const passed = await passedOn(entriesOf(writeTar([directory('a'), ...members])), anyContent).catch(rejected);
      expectConfined(passed);
      if (passed.length > 1) accepted++;
    },
  );
  await fc.assert(property, { numRuns: 600 });
  expect(accepted).toBeGreaterThan(0);
});

it('passes on only what stays inside, whatever the bytes of the extended headers', async () => {
  const members = [directory('a'), symlink('a/b', '..'), file('a/c'), hardlink('a/d', 'a/c')];
  const sparse = { size: 4096, parts: [{ offset: 4096, length: 0 }] };
  const tar = await buffer(paxArchive(changed(members, { sparse, size: 4096 })));
  // Headers have a checksum, and the blocks between them have none.
  const places = [...tar.keys()].filter((at) => tar[at] !== 0 && tar[at - (at % 512) + 257] === 0);
  const edit = fc.tuple(fc.constantFrom(...places), fc.constantFrom(...Buffer.from('./ab019-= \n\0')));
  const property = fc.property(fc.array(edit, { maxLength: 3 }), async (edits) => {
    const edited = Buffer.from(tar);
    for (const [at, byte] of edits) edited[at] = byte;
    expectConfined(await passedOn(entriesOf(edited), anyContent).catch(rejected));
  });
  expect(await passedOn(entriesOf(tar), anyContent)).toHaveLength(members.length);
  await fc.assert(property, { numRuns: 400 });
});

it('a path that would be held in memory is rejected if no kernel could create it', async () => {
  const members = [directory('a'), symlink(`a/${'n'.repeat(5_000)}`)];
  await expect(passedOn(entriesOf(writeTar(members)), anyContent)).rejects.toThrow('is longer than 4096 bytes');
});
