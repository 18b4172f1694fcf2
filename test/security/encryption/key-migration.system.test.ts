import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { Secret, StorageVersionMigration } from '@orrery/api';
import { isConditionTrue } from '@orrery/controller';
import { startCluster } from '@orrery/testing';

const folder = mkdtempSync(join(tmpdir(), 'orrery-migration-'));
const path = join(folder, 'encryption.json');
afterAll(() => rmSync(folder, { recursive: true }));

function writeKeys(...names: string[]): void {
  const keys = names.map((name) => ({ name, secret: Buffer.alloc(32, name).toString('base64') }));
  const resources = [{ resources: ['secrets'], providers: [{ aescbc: { keys } }] }];
  writeFileSync(
    path,
    JSON.stringify({ kind: 'EncryptionConfiguration', apiVersion: 'apiserver.config.k8s.io/v1', resources }),
  );
}

it('lets the old key go after a migration, also with more Secrets than a page holds', async () => {
  writeKeys('old');
  const cluster = await startCluster({
    services: ['storage', 'apiserver', 'controller-manager'],
    featureGates: { StorageVersionMigrator: true },
    controllers: ['storage-version-migrator-controller'],
    settings: { apiserver: { encryption: { path }, runtimeConfig: ['storagemigration.k8s.io/v1beta1=true'] } },
  });
  const restartWith = async (...keys: string[]) => {
    await cluster.stop('apiserver-1');
    writeKeys(...keys);
    await cluster.start('apiserver-1');
  };
  try {
    for (let index = 0; index < 501; index++) {
      await cluster.api.create(Secret, { metadata: { namespace: 'default', name: `s-${index}` }, data: { a: 'Yg==' } });
    }
    await restartWith('new', 'old');
    const spec = { resource: { group: '', resource: 'secrets' } };
    await cluster.settle(cluster.api.create(StorageVersionMigration, { metadata: { name: 'secrets' }, spec }));
    await cluster.waitForAll(StorageVersionMigration, ([one]) => isConditionTrue(one?.status.conditions, 'Succeeded'));
    await restartWith('new');
    const { items } = await cluster.settle(cluster.api.list(Secret));
    expect(items.filter(({ data }) => data?.a === 'Yg==')).toHaveLength(501);
  } finally {
    await cluster.close();
  }
});
