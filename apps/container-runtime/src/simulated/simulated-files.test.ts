import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { FileDisk, MemoryDisk } from '@orrery/runtime';
import { testShell } from './shell/shell.fixture.ts';

const directory = await mkdtemp(join(tmpdir(), 'orrery-volumes-'));
afterAll(() => rm(directory, { recursive: true }));

describe.each([
  ['in memory', new MemoryDisk()],
  ['in files', new FileDisk(directory, { syncs: false })],
])('volumes %s', (_, disk) => {
  /** Each call is another container of the pod. */
  const run = (script: string) => testShell({ disk }).run(['sh', '-c', script], 'task');

  it('keep the empty directories of an emptyDir for other containers', async () => {
    await run('cd /temp; mkdir new emptied gone; touch emptied/f; rm emptied/f; rm -r gone');
    expect(await run('ls /temp /temp/new; test -d /temp/new')).toMatchObject({ outcome: 0, stdout: 'emptied\nnew\n' });
  });

  it('show the keys of a ConfigMap also below ..data, and list only them', async () => {
    const { configure } = testShell({ disk });
    await configure('mode', 'fast\n');
    await configure('..2027_01_01/mode', 'fast\n');
    expect(await run('ls /config; cat /config/..data/mode')).toMatchObject({ outcome: 0, stdout: 'mode\nfast\n' });
  });
});
