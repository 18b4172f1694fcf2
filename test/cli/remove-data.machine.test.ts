import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, jest } from '@jest/globals';
import { succeeded } from '../support/orrery-command.ts';
import { TestMachine } from '../support/test-machine.ts';

jest.setTimeout(120_000);

const machine = new TestMachine();
const volume = join(machine.folder, 'volume');
const remove = (...cluster: string[]) =>
  machine.run([...machine.orreryCommand.slice(0, 2), 'down', '--remove', ...cluster]);

/** As a cluster leaves it whose record of its last start was lost, so that `orrery down` knows nothing to unmount. */
function makeData(root: string): string {
  const point = join(root, 'nodes/node-1/pods/pods/uid/volume-subpaths/0');
  mkdirSync(point, { recursive: true });
  writeFileSync(join(root, 'orrery.json'), '{"format":1}');
  return point;
}

beforeAll(() => machine.start());
beforeEach(() => {
  rmSync(machine.data, { recursive: true, force: true });
  mkdirSync(volume, { recursive: true });
  writeFileSync(join(volume, 'table'), 'rows');
});
afterAll(() => machine.remove());

it.each([
  ['named cluster', join(machine.folder, '.local/state/orrery/dev'), ['dev']],
  ['data directory', machine.data, ['--data', machine.data]],
])('deletes a %s only once a bind mount of the same file system is gone', async (_, root, cluster) => {
  await machine.shell('mount --bind "$1" "$2"', volume, makeData(root));

  const { exitCode, stderr } = await remove(...cluster);
  expect([exitCode, readdirSync(root)]).toEqual([1, ['nodes', 'orrery.json']]);

  await machine.shell(stderr.trim().split('\n').at(-1) ?? 'false');
  succeeded(await remove(...cluster));
  expect([existsSync(root), readdirSync(volume)]).toEqual([false, ['table']]);
});

it('empties a data directory that is a mount point', async () => {
  mkdirSync(machine.data);
  rmSync(join(volume, 'table'));
  makeData(volume);
  await machine.shell('mount --bind "$1" "$2"', volume, machine.data);

  const outcome = await remove('--data', machine.data);
  await machine.shell('umount "$1"', machine.data);

  expect([outcome.exitCode, readdirSync(volume)]).toEqual([0, []]);
});

it("deletes nothing in a directory that also has the user's files", async () => {
  makeData(machine.data);
  writeFileSync(join(machine.data, 'notes.txt'), '');

  expect(await remove('--data', machine.data)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('notes.txt'),
  });
  expect(readdirSync(machine.data)).toEqual(['nodes', 'notes.txt', 'orrery.json']);
});
