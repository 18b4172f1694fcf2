import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { optionsOfSpec } from '../options/up-options.ts';
import type { ClusterRecord } from './cluster-record.ts';
import { lifetimeWith, readRecord, recordFile, updateRecord } from './record-file.driver.ts';
import { releasedSections } from './released-files.driver.ts';
import { checkFormat, marking, storedRelease } from './stored-spec.driver.ts';

let root: string;
beforeEach(() => {
  root = join(mkdtempSync(join(tmpdir(), 'orrery-record-')), 'data');
});
afterEach(() => rmSync(join(root, '..'), { recursive: true }));

const read = (name: string) => JSON.parse(readFileSync(join(root, name), 'utf8'));
const releasedNames = releasedSections.map(([, { name }]) => name);

async function wholeRecord(): Promise<ClusterRecord> {
  await updateRecord(root, {
    ...marking('1.35'),
    asked: { nodes: '2', publish: ['80:80', '81:81'] },
    resolved: optionsOfSpec({ nodes: 2, kubernetesVersion: '1.35' }),
    server: { number: 2, list: { generation: 3, lastNumber: 2, servers: [] } },
    docker: { format: 1, container: 'orrery-a', engine: 'one', port: 12_000 },
    kind: { name: 'kind', nodes: ['kind-control-plane'], isCreated: true },
    unfilled: ['images'],
  });
  await updateRecord(root, lifetimeWith(root, { ephemeral: true }));
  return readRecord(root);
}

it('writes the files that released commands read', async () => {
  await wholeRecord();
  expect(readdirSync(root).sort()).toEqual([recordFile, ...releasedNames].sort());
  expect(read('orrery.json')).toEqual({ format: 1, kubernetesVersion: '1.35' });
  expect(read('up-flags.json')).toEqual(['--nodes=2', '--publish=80:80', '--publish=81:81']);
  expect(read('cluster.json')).toMatchObject({ nodes: 2, port: 6443 });
  expect(read('orrery-start.json')).toMatchObject({ ephemeral: true });
});

it('is rebuilt from the released files alone', async () => {
  const record = await wholeRecord();
  rmSync(join(root, recordFile));
  expect(readRecord(root)).toEqual(record);
});

it('takes what an earlier release has changed or removed since, and leaves its files as they are', async () => {
  await wholeRecord();
  const grouped = '{"nodes":3,"admission":{"enable":["A"],"disable":[]}}';
  writeFileSync(join(root, 'cluster.json'), grouped);
  rmSync(join(root, 'orrery-start.json'));
  await updateRecord(root, { unfilled: undefined });
  expect(readRecord(root).resolved).toMatchObject({ nodes: 3, enableAdmissionPlugins: ['A'] });
  expect(readRecord(root).lifetime).toBeUndefined();
  expect(readFileSync(join(root, 'cluster.json'), 'utf8')).toBe(grouped);
  expect(existsSync(join(root, 'unfinished-import.json'))).toBe(false);
});

it.each(releasedNames)('repairs an empty %s from the record, and names it where there is none', async (name) => {
  const record = await wholeRecord();
  const whole = read(name);
  writeFileSync(join(root, name), '');
  expect(readRecord(root)).toEqual(record);
  await updateRecord(root, {});
  expect(read(name)).toEqual(whole);

  rmSync(join(root, recordFile));
  writeFileSync(join(root, name), 'null');
  if (name === 'orrery-start.json') expect(readRecord(root).lifetime).toBeUndefined();
  else expect(() => readRecord(root)).toThrow(`${join(root, name)} is damaged; `);
});

it.each([
  ['', 'is damaged; delete it'],
  ['{"format":1,"resolved":{"no', 'is damaged; delete it'],
  ['[]', 'is damaged; delete it'],
  ['{"format":2}', 'has format 2; use the later release'],
])('names a record with the text %j, and the cure', async (text, problem) => {
  await wholeRecord();
  writeFileSync(join(root, recordFile), text);
  expect(() => readRecord(root)).toThrow(`${join(root, recordFile)} ${problem}`);
});

it('keeps the Kubernetes version after a damaged orrery.json was deleted', async () => {
  await wholeRecord();
  for (const name of [recordFile, 'orrery.json']) rmSync(join(root, name));
  expect(storedRelease(root)).toEqual({ kubernetesVersion: '1.35' });
});

it('refuses a directory of an unknown format, and still reads it for orrery down', async () => {
  await wholeRecord();
  writeFileSync(join(root, 'orrery.json'), '{"format":7}');
  expect(() => checkFormat(root)).toThrow(/has format 7; this version of orrery reads format 1/);
  expect(readRecord(root).resolved?.nodes).toBe(2);
});

it('does not make a copy of the directory ephemeral', async () => {
  await wholeRecord();
  cpSync(root, `${root}-copy`, { recursive: true });
  expect(readRecord(`${root}-copy`).lifetime).toBeUndefined();
});
