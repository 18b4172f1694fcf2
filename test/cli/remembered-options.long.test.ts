/** @ordered */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { updateRecord } from '../../apps/orrery/src/data-directory/record-file.driver.ts';
import { User } from '../support/command-user.ts';

const user = new User();
const orrery = (line: string) => user.orrery(...line.split(' '));
const instances = async (name = ''): Promise<string[]> =>
  JSON.parse(await orrery(`status --json ${name}`.trim())).map(({ instance }: { instance: string }) => instance);

beforeAll(async () => {
  await orrery('up --bus memory --port 0 --nodes 2 --storage-replicas 3 --without scheduler');
  await orrery('down');
});
afterAll(() => user.leave());

it.each([
  ['--storage-replicas 5', 'was made with --storage-replicas 3, which cannot change to 5'],
  ['--reset storage-replicas', 'which cannot change to 1'],
  ['--dual-stack', 'was made without --dual-stack'],
])('up %s is rejected before anything starts', async (flags, message) => {
  await expect(orrery(`up ${flags}`)).rejects.toThrow(new RegExp(`^exit code 2: .*${message}`));
});

it('up resumes with the options that last worked, also from the resolved options alone, as early releases stored them', async () => {
  await updateRecord(join(user.home, '.orrery'), { asked: undefined });
  writeFileSync(join(user.home, 'broken.mjs'), 'throw new Error("no plugin here");');
  await expect(orrery('up --reset without --scheduler-plugin Broken=broken.mjs')).rejects.toThrow('broken.mjs');
  expect(await orrery('up')).toMatch(/^using the cluster's options .*--nodes=2/);
  const running = await instances();
  expect(running).toEqual(expect.arrayContaining(['storage-3', 'kubelet-node-2']));
  expect(running).not.toContain('scheduler-1');
});

it('a fork resumes with its nodes [long]', async () => {
  await orrery('fork twin');
  await orrery('down twin');
  await orrery('up twin');
  expect(await instances('twin')).toContain('kubelet-node-2');
  await orrery('down twin');
});

it('given and reset flags are remembered in turn, also a flag with its default value [long]', async () => {
  for (const line of ['down', 'up --nodes 1 --reset without', 'down', 'up']) await orrery(line);
  const running = await instances();
  expect(running).toEqual(expect.arrayContaining(['storage-3', 'scheduler-1']));
  expect(running).not.toContain('kubelet-node-2');
});
