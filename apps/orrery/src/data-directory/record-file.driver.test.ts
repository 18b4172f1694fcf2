import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { lifetimeWith, readRecord, recordFile, updateRecord } from './record-file.driver.ts';
import { checkFormat, storedRelease } from './stored-spec.driver.ts';

let root: string;
beforeEach(() => {
  root = join(mkdtempSync(join(tmpdir(), 'orrery-record-')), 'data');
});
afterEach(() => rmSync(join(root, '..'), { recursive: true }));

const sections = {
  directory: { format: 1, kubernetesVersion: '1.35' },
  asked: { nodes: '2', publish: ['80:80', '81:81'] },
  resolved: { nodes: 2, port: 6443, kubernetesVersion: '1.35' },
  server: { number: 2, list: { generation: 3, lastNumber: 2, servers: [] } },
  docker: { format: 1, container: 'orrery-a', engine: 'one', port: 12_000 },
  kind: { name: 'kind', nodes: ['kind-control-plane'], isCreated: true },
  unfilled: ['images'],
  lifetime: { ephemeral: true },
};
const separateFiles = {
  'orrery.json': sections.directory,
  'up-flags.json': ['--nodes=2', '--publish=80:80', '--publish=81:81'],
  'cluster.json': sections.resolved,
  'servers.json': sections.server,
  'docker.json': sections.docker,
  'kind.json': sections.kind,
  'unfinished-import.json': sections.unfilled,
  'orrery-start.json': sections.lifetime,
};
const formerRecord = { [recordFile]: { format: 1, ...sections } };

const storedFormat = () => JSON.parse(readFileSync(join(root, recordFile), 'utf8')).format;

function store(files: Record<string, unknown>): void {
  mkdirSync(root, { recursive: true });
  for (const [name, content] of Object.entries(files)) writeFileSync(join(root, name), JSON.stringify(content));
}

it.each([
  ['0.4.0', separateFiles],
  ['0.5.0', { ...separateFiles, ...formerRecord }],
])('reads the files of release %s, and replaces them with its first update', async (_, files) => {
  store(files);
  expect(readRecord(root)).toEqual(sections);
  await updateRecord(root, { unfilled: undefined });
  expect([readdirSync(root), storedFormat()]).toEqual([[recordFile], 2]);
  expect(readRecord(root)).toEqual({ ...sections, unfilled: undefined });
});

it('leaves the format to a running launcher of 0.5.0 while an upgrade is only announced', async () => {
  store({ ...separateFiles, ...formerRecord });
  await updateRecord(root, { next: { spec: {}, takesOver: true } });
  expect([readdirSync(root).length, storedFormat()]).toEqual([9, 1]);
  expect(readRecord(root)).toEqual({ ...sections, next: { spec: {}, takesOver: true } });
});

it('takes what an interrupted update of 0.5.0 has changed or removed only in those files', () => {
  store({ ...separateFiles, ...formerRecord, 'cluster.json': { nodes: 3, admission: { enable: ['A'], disable: [] } } });
  rmSync(join(root, 'orrery-start.json'));
  expect(readRecord(root).resolved).toMatchObject({ nodes: 3, enableAdmissionPlugins: ['A'] });
  expect(readRecord(root).lifetime).toBeUndefined();
});

it('ignores the files that an interrupted migration has left', async () => {
  await updateRecord(root, { asked: { nodes: '5' } });
  store(separateFiles);
  expect(readRecord(root)).toEqual({ asked: { nodes: '5' } });
});

it.each(Object.keys(separateFiles))('has a damaged %s from the record, and names it where there is none', (name) => {
  store({ ...separateFiles, ...formerRecord, [name]: null });
  expect(readRecord(root)).toEqual(sections);

  rmSync(join(root, recordFile));
  if (name === 'orrery-start.json') expect(readRecord(root).lifetime).toBeUndefined();
  else expect(() => readRecord(root)).toThrow(`${join(root, name)} is damaged; `);
});

it('loses none of the updates that overlap, in this process or with another', async () => {
  await updateRecord(root, {});
  const updates = [updateRecord(root, { unfilled: ['a'] }), updateRecord(root, { asked: { nodes: '2' } })];
  // The first update has read the record, and not yet replaced it.
  await setImmediate();
  store({ [recordFile]: { format: 2, kind: sections.kind } });
  await Promise.all(updates);
  expect(readRecord(root)).toEqual({ unfilled: ['a'], asked: { nodes: '2' }, kind: sections.kind });
});

it.each([
  ['', 'is damaged; delete it'],
  ['{"format":2,"resolved":{"no', 'is damaged; delete it'],
  ['[]', 'is damaged; delete it'],
  ['{"format":3}', 'has format 3; use the later release'],
])('names a record with the text %j, and the cure', (text, problem) => {
  mkdirSync(root);
  writeFileSync(join(root, recordFile), text);
  expect(() => readRecord(root)).toThrow(`${join(root, recordFile)} ${problem}`);
});

it('keeps the Kubernetes version after a damaged orrery.json was deleted', () => {
  store({ 'cluster.json': sections.resolved });
  expect(storedRelease(root)).toMatchObject({ kubernetesVersion: '1.35' });
});

it('refuses a directory of an unknown format, and still reads it for orrery down', () => {
  store({ ...separateFiles, 'orrery.json': { format: 7 } });
  expect(() => checkFormat(root)).toThrow(/has format 7; this version of orrery reads format 1/);
  expect(readRecord(root).resolved?.nodes).toBe(2);
});

it('does not make a copy of the directory ephemeral', async () => {
  mkdirSync(root);
  await updateRecord(root, lifetimeWith(root, { ephemeral: true }));
  cpSync(root, `${root}-copy`, { recursive: true });
  expect([readRecord(root).lifetime?.ephemeral, readRecord(`${root}-copy`).lifetime]).toEqual([true, undefined]);
});
