import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, jest } from '@jest/globals';
import { type DiskFile, FileDisk, virtualHost } from '../index.ts';
import { Life } from './life.ts';
import { mortalHost } from './mortal-host.ts';

it('closes the files of a killed instance, also one that it was just opening', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-mortal-'));
  const host = { ...virtualHost({ seed: 1 }), disk: new FileDisk(folder) };
  const opening = jest.spyOn(host.disk, 'open');
  const life = new Life(host.timers);
  const { disk } = mortalHost(host, life);
  await disk.open('first');
  void disk.open('second');
  life.end();
  expect(opening).toHaveBeenCalledTimes(2);
  for (const { value } of opening.mock.results)
    await expect((await (value as Promise<DiskFile>)).writeDurably(0, Buffer.from('a'))).rejects.toThrow('is closed');
  rmSync(folder, { recursive: true });
});
