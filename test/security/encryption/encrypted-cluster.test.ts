import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';

const secrets = '/api/v1/namespaces/default/secrets';
const configuration = (...letters: string[]): string => {
  const keys = letters.map((letter) => `{name: ${letter}, secret: "${Buffer.alloc(32, letter).toString('base64')}"}`);
  return `kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources: [{resources: [secrets], providers: [{aescbc: {keys: [${keys.join(', ')}]}}, {identity: {}}]}]
`;
};

let folder: string;
let cluster: TestCluster;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'encryption-'));
  writeFileSync(join(folder, 'enc.yaml'), configuration('a'));
  const encryption = { path: join(folder, 'enc.yaml'), reload: true };
  cluster = await startCluster({ services: ['storage', 'apiserver'], settings: { apiserver: { encryption } } });
});
afterEach(async () => {
  await cluster.close();
  rmSync(folder, { recursive: true });
});

it('an update that changes nothing is written again where the key has changed, and only there', async () => {
  const created = await cluster.raw.request('POST', secrets, { metadata: { name: 'a' }, stringData: { a: 'b' } });
  expect(created.status).toBe(201);
  const version = async (): Promise<string> => {
    const { body } = await cluster.raw.request('GET', `${secrets}/a`);
    const updated = await cluster.raw.request('PUT', `${secrets}/a`, body);
    expect(updated.status).toBe(200);
    return updated.body.metadata.resourceVersion;
  };
  const first = await version();
  expect(first).toBe(created.body.metadata.resourceVersion);
  writeFileSync(join(folder, 'enc.yaml'), configuration('b', 'a'));
  await cluster.time.advance('61s');
  const second = await version();
  expect(Number(second)).toBeGreaterThan(Number(first));
  expect(await version()).toBe(second);
});

it('watches see plain text', async () => {
  await cluster.raw.request('POST', secrets, { metadata: { name: 'a' }, stringData: { a: 'b' } });
  const { body } = await cluster.raw.request('GET', secrets);
  expect(body.items).toMatchObject([{ data: { a: 'Yg==' } }]);
  expect((await cluster.raw.request('GET', '/readyz/kms-providers')).status).toBe(200);
});
