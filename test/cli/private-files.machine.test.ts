import { chmodSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Secret } from '@orrery/api/objects';
import { filesWith } from '../support/files-with.ts';
import { podServices, withoutAddOns } from '../support/orrery-command.ts';
import { ProcessCluster } from '../support/process-cluster.ts';

const secretValue = 'nobody-else-may-read-this';

describe('the data folder of a cluster', () => {
  const cluster = new ProcessCluster();
  beforeAll(() => cluster.up());
  afterAll(() => cluster.remove());

  /** Files with private keys, passwords of the broker or the value of a Secret, relative to the data folder. */
  const secretFiles = (): string[] => {
    const brokerFile = readFileSync(join(cluster.data, 'nats/nats-server.conf'), 'utf8');
    const passwords = [...brokerFile.matchAll(/password: "?([\w-]+)/g)].flatMap(([, password]) => password ?? []);
    const written = [secretValue, Buffer.from(secretValue).toString('base64')];
    const secrets = ['PRIVATE KEY', 'client-key-data', ...written, ...passwords];
    return filesWith(cluster.data, ...secrets);
  };

  /** `<mode> <path>` of files that others may read, and of folders on the way to them. */
  const readableByOthers = (files: readonly string[]): string[] => {
    const folders = new Set(files.flatMap((file) => foldersAbove(file)));
    return [...folders, ...files]
      .map((path) => ({ path, mode: statSync(join(cluster.data, path)).mode & 0o777 }))
      .filter(({ path, mode }) => mode !== (folders.has(path) ? 0o700 : 0o600))
      .map(({ path, mode }) => `${mode.toString(8)} ${path}`);
  };

  it('lets nobody but its owner read keys, passwords and Secrets', async () => {
    await cluster.api.create(Secret, {
      metadata: { namespace: 'default', name: 'mine' },
      data: { value: Buffer.from(secretValue).toString('base64') },
    });
    const files = secretFiles();
    expect(files).toEqual(
      expect.arrayContaining([
        'certificates.json',
        'kubeconfig',
        'nats/nats-server.conf',
        'run/apiserver-1.json',
        'run/controller-manager-1.json',
        'run/scheduler-1.json',
        expect.stringMatching(/^nats\/jetstream\/.*blk$/),
        expect.stringMatching(/^services\/storage-1\//),
      ]),
    );
    expect(readableByOthers(files)).toEqual([]);
  });

  it('takes back what an earlier version has let others read [long]', async () => {
    await cluster.down();
    const files = secretFiles();
    for (const file of files) chmodSync(join(cluster.data, file), 0o644);
    for (const folder of files.flatMap(foldersAbove)) chmodSync(join(cluster.data, folder), 0o755);
    await cluster.up(...withoutAddOns(...podServices));
    expect(readableByOthers(files)).toEqual([]);
  });
});

/** The data folder itself is ''. */
function foldersAbove(file: string): string[] {
  const folder = dirname(file);
  return folder === '.' ? [''] : [folder, ...foldersAbove(folder)];
}
