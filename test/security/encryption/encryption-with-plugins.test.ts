import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import type { Host } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import { startCluster, type TestCluster } from '@orrery/testing';
import { Encryption } from '../../../apps/apiserver/src/encryption/encryption.ts';
import { PluginOfTest } from '../../../apps/apiserver/src/encryption/kms/kms-plugin.fixture.ts';
import { StorageMetrics } from '../../../apps/apiserver/src/metrics/storage-metrics.ts';
import { BusKeyValueStore } from '../../../apps/apiserver/src/storage/bus-key-value-store.ts';
import type { KeyValueStore } from '../../../apps/apiserver/src/storage/key-value-store.ts';
import { StorageConnection } from '../../../apps/apiserver/src/storage/storage-connection.ts';

const key = '/registry/core/secrets/default/a';
const value = Buffer.from('{"kind":"Secret","apiVersion":"v1","metadata":{"name":"a"}}');

let folder: string;
let cluster: TestCluster;
let host: Host;
let plain: KeyValueStore;
let file: string;
let encryption: Encryption;
const metrics = new MetricsRegistry();
const plugins = new Map<string, PluginOfTest>();

/** A file with these plugins, the first of which writes. */
function configuration(...names: string[]): string {
  const providers = names.map(
    (name) => `{kms: {apiVersion: v2, name: ${name}, endpoint: "unix://${folder}/${name}.sock", timeout: 500ms}}`,
  );
  return `kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources: [{resources: [secrets], providers: [${providers.join(', ')}]}]
`;
}

async function startPlugin(name: string): Promise<void> {
  const plugin = new PluginOfTest(`unix:${folder}/${name}.sock`);
  plugins.set(name, plugin);
  await plugin.start();
}

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'kms-'));
  cluster = await startCluster({ services: ['storage'], storage: 'orrery' });
  const { bus, subjects, ...connection } = await cluster.connect('apiserver');
  ({ host } = connection);
  const storageMetrics = new StorageMetrics(new MetricsRegistry(), host.clock);
  plain = new BusKeyValueStore(new StorageConnection(bus, subjects, host), storageMetrics);
  file = configuration('one');
  const config = { path: '/etc/enc.yaml', reload: true };
  encryption = new Encryption(config, host, metrics, async () => Buffer.from(file));
});
afterEach(async () => {
  await cluster.settle(encryption.stop());
  await cluster.close();
  expect(cluster.time.pendingTimers).toBe(0);
  for (const plugin of plugins.values()) plugin.stop();
  rmSync(folder, { recursive: true });
});

it('another plugin takes over once it is well; until then the old one goes on', async () => {
  await startPlugin('one');
  await cluster.settle(encryption.start());
  const store = encryption.storeBefore(plain);
  const head = async (): Promise<string> => {
    const { stored } = await cluster.settle(plain.get(key));
    return Buffer.from(stored?.value ?? []).toString('latin1', 0, 19);
  };
  const { revision } = await cluster.settle(store.create(key, value));
  expect(await head()).toBe('k8s:enc:kms:v2:one:');

  file = configuration('two', 'one');
  await cluster.time.advance('75s');
  expect(metrics.text()).toContain('automatic_reloads_total{status="failure"} 1');
  expect(await cluster.settle(encryption.problem())).toBeUndefined();
  const again = await cluster.settle(store.update(key, value, revision));
  expect(await head()).toBe('k8s:enc:kms:v2:one:');

  await startPlugin('two');
  await cluster.time.advance('75s');
  expect(metrics.text()).toContain('automatic_reloads_total{status="success"} 1');
  expect((await cluster.settle(store.get(key))).stored).toMatchObject({ value, stale: true });
  await cluster.settle(store.update(key, value, again.revision));
  expect(await head()).toBe('k8s:enc:kms:v2:two:');
});

it('a plugin that is not there yet stops no start, but what it encrypts', async () => {
  await cluster.settle(encryption.start());
  expect(await cluster.settle(encryption.problem())).toContain('kms-provider-0: failed to perform status section');
  await expect(cluster.settle(encryption.storeBefore(plain).create(key, value))).rejects.toThrow(
    'Internal error occurred: unable to transform key "/registry/secrets/default/a": got unexpected nil transformer',
  );
  expect((await cluster.settle(plain.get(key))).stored).toBeUndefined();
  await startPlugin('one');
  await cluster.time.advance('20s');
  expect(await cluster.settle(encryption.storeBefore(plain).create(key, value))).toMatchObject({ succeeded: true });
});
