import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { type ExchangeOptions, exchange } from '../../support/https-exchange.ts';
import { grant, startApiServer } from './api-server.ts';

const secrets = '/api/v1/namespaces/default/secrets';
const unsafe = { ignoreStoreReadErrorWithClusterBreakingPotential: true };
let directory: string;
let cluster: TestCluster;

/** Makes it the only encryption key. */
function useKey(name: string): void {
  const keys = [{ name, secret: Buffer.alloc(32, name).toString('base64') }];
  const resources = [{ resources: ['secrets'], providers: [{ aesgcm: { keys } }] }];
  writeFileSync(
    join(directory, 'keys.json'),
    JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources }),
  );
}

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'orrery-unreadable-'));
  useKey('first');
  const encryption = { path: join(directory, 'keys.json'), reload: true };
  cluster = await startApiServer('1.37', { https: true, settings: { apiserver: { encryption } } });
});
afterAll(async () => {
  await cluster.close();
  rmSync(directory, { recursive: true });
});

it('an object is deleted unsafely only once its key is lost, and only with the permission', async () => {
  const remove = async (path: string, options: object = {}, user?: string) =>
    (await cluster.raw.request('DELETE', secrets + path, { ...unsafe, ...options }, { user })).status;
  for (const name of ['a', 'b'])
    await cluster.raw.post(secrets, { metadata: { name, finalizers: ['example.com/held'] } });
  await grant(cluster, 'ann', { verbs: ['delete'], apiGroups: [''], resources: ['secrets'] });
  expect(await remove('/a')).toBe(409);

  useKey('second');
  await cluster.time.advance('61s');
  expect(await remove('/a', {}, 'ann')).toBe(403);
  expect(await remove('/a', { gracePeriodSeconds: 0 })).toBe(422);
  expect(await remove('')).toBe(422);
  expect(await remove('/a', { dryRun: ['All'] })).toBe(200);
  expect([await remove('/a'), await remove('/a'), await remove('/b')]).toEqual([200, 404, 200]);
  await cluster.time.advance('5s');
  expect((await cluster.raw.get(secrets)).body.items).toEqual([]);
});

it('an administrator deletes the object that keeps the API server from starting', async () => {
  const server = await HttpsCluster.start({
    version: '1.37',
    settings: { apiserver: { encryption: { path: join(directory, 'keys.json') } } },
  });
  try {
    await server.cluster.raw.post(secrets, { metadata: { name: 'lost' } });
    await server.cluster.stop('apiserver-1');
    useKey('third');
    const started = server.cluster.start('apiserver-1');
    const remove = (options: object, as: ExchangeOptions['as'] = 'admin') =>
      exchange(server, `${secrets}/lost`, {
        method: 'DELETE',
        as,
        body: JSON.stringify(options),
      });
    await eventually('the server names the object', async () =>
      String((await remove({})).bytes).includes('/registry/secrets/default/lost'),
    );
    expect([401, 403]).toContain((await remove(unsafe, 'nobody')).status);
    expect((await remove(unsafe)).status).toBe(200);
    await started;
    expect((await server.cluster.raw.get(secrets)).body.items).toEqual([]);
  } finally {
    await server.stop();
  }
});
