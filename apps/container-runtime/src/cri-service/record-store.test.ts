import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { FileDisk, virtualHost } from '@orrery/runtime';
import { RecordStore } from './record-store.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-records-'));
afterAll(() => rmSync(folder, { recursive: true }));

it('clears the record that a killed runtime was writing, and no other file', async () => {
  const sandboxes = join(folder, 'sandboxes');
  mkdirSync(sandboxes);
  for (const name of ['a.json', 'a.json.3.tmp~']) writeFileSync(join(sandboxes, name), '{');
  await new RecordStore(new FileDisk(folder), virtualHost({ seed: 1 }).logger).load();
  expect(readdirSync(sandboxes)).toEqual(['a.json']);
});
