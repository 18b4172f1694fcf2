import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { cdiEdits } from './cdi.driver.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-cdi-'));
afterAll(() => rmSync(folder, { recursive: true }));

it('reads a specification as upstream does: UTF-16, merge keys and a document marker at the end', async () => {
  const text = 'kind: x.test/tty\ndevices:\n- &a {name: a, containerEdits: {env: [a=1]}}\n- {<<: *a, name: b}\n---\n';
  writeFileSync(join(folder, 'tty.yaml'), `\uFEFF${text}`, 'utf16le');
  expect(await cdiEdits(['x.test/tty=b'], [folder])).toContainEqual({ env: ['a=1'] });
});

it("gives a vendor's edits once and each device's own, and names what it cannot find", async () => {
  const devices = ['a', 'b', 'c'].map((name) => ({ name, containerEdits: { env: [`${name}=1`] } }));
  writeFileSync(
    join(folder, 'gpu.json'),
    JSON.stringify({ kind: 'x.test/gpu', containerEdits: { env: ['all=1'] }, devices }),
  );
  writeFileSync(join(folder, 'broken.yaml'), 'devices: 3');
  const edits = await cdiEdits(['x.test/gpu=a', 'x.test/gpu=c'], [folder]);
  expect(edits.flatMap(({ env }) => env)).toEqual(['all=1', 'a=1', 'c=1']);
  await expect(cdiEdits(['x.test/gpu=d'], [folder])).rejects.toThrow(/devices x.test\/gpu=d; .*broken.yaml is no CDI/);
});
