/** @needs nats-server */
import { mkdtempSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import { HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { CommandLineCluster, podServices, succeeded, withoutAddOns } from '../../support/orrery-command.ts';
import { MemberDirectory } from './member-directory.ts';

jest.setTimeout(300_000);

const flags = ['--processes', '--containers=simulated', ...withoutAddOns(...podServices)];
const marker = 'the WAL is cut here';
let original: CommandLineCluster;
let restored: CommandLineCluster;
let backups: string;
let directory: MemberDirectory;

async function withApi<T>({ data }: CommandLineCluster, work: (api: HttpApiClient) => Promise<T>): Promise<T> {
  const api = new HttpApiClient(readKubeconfigFile(join(data, 'kubeconfig')), new SystemTimers());
  return work(api).finally(() => api.close());
}

const write = (name: string, value = '') =>
  withApi(original, (api) => api.create(ConfigMap, { metadata: { namespace: 'default', name }, data: { value } }));
const namesIn = async (cluster: CommandLineCluster) =>
  (await withApi(cluster, (api) => api.list(ConfigMap, { namespace: 'default' }))).items.map(
    (one) => one.metadata.name,
  );

beforeEach(async () => {
  [original, restored] = [new CommandLineCluster(), new CommandLineCluster()];
  backups = mkdtempSync(join(tmpdir(), 'orrery-backups-'));
  directory = new MemberDirectory(join(original.data, 'services/storage-1'));
  await original.up(...flags);
  await write('saved');
  succeeded(await original.orrery('backup', join(backups, 'saved')));
  await write('lost', marker);
  await original.down();
  const segment = directory.segments.at(-1) ?? '';
  truncateSync(join(directory.root, segment), directory.read(segment)?.indexOf(marker));
});

afterEach(async () => {
  await Promise.all([original.remove(), restored.remove()]);
  rmSync(backups, { recursive: true });
});

it('a sole member with a shortened WAL does not start, and the backup that it advises does', async () => {
  await expect(original.up(...flags)).rejects.toThrow('orrery restore BACKUP --data NEW');
  succeeded(await restored.orrery('restore', join(backups, 'saved')));
  await restored.up(...flags);
  expect(await namesIn(restored)).toContain('saved');
});

it('it starts without the lost writes once the file that it names is deleted', async () => {
  await expect(original.up(...flags)).rejects.toThrow('delete its file log-end');
  rmSync(join(directory.root, 'log-end'));
  await original.up(...flags);
  await write('afterwards');
  const names = await namesIn(original);
  expect(names).toEqual(expect.arrayContaining(['saved', 'afterwards']));
  expect(names).not.toContain('lost');
});
