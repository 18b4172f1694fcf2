import { createCipheriv } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { decodeObject, encodeObject, encodeProtobuf } from '@orrery/api';
import { type Bus, openRegistryLog, type Subjects } from '@orrery/bus';
import type { Disk, Host } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import { startCluster, type TestCluster } from '@orrery/testing';
import { ObjectCache } from '../../../apps/apiserver/src/cache/object-cache.ts';
import { Encryption } from '../../../apps/apiserver/src/encryption/encryption.ts';
import { StorageMetrics } from '../../../apps/apiserver/src/metrics/storage-metrics.ts';
import { BusKeyValueStore } from '../../../apps/apiserver/src/storage/bus-key-value-store.ts';
import type { KeyValueStore } from '../../../apps/apiserver/src/storage/key-value-store.ts';
import { StorageConnection } from '../../../apps/apiserver/src/storage/storage-connection.ts';

const keyOf = (letter: string): string => Buffer.alloc(32, letter).toString('base64');
const aescbc = (...letters: string[]): string =>
  `{aescbc: {keys: [${letters.map((letter) => `{name: ${letter}, secret: "${keyOf(letter)}"}`).join(', ')}]}}`;
const configuration = (providers: string, resources = 'secrets'): string => `kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources: [{resources: [${resources}], providers: [${providers}]}]
`;

const place = '/registry/core/secrets/default/a';
const password = 'opensesame';
const secret = (name = 'a'): Uint8Array =>
  encodeObject({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace: 'default' },
    stringData: { password },
  } as never);

describe('objects in storage', () => {
  let cluster: TestCluster;
  let host: Host;
  let bus: Bus;
  let subjects: Subjects;
  /** Storage as it is, without any encryption. */
  let plain: KeyValueStore;
  let file: string;
  const started: { stop(): Promise<void> }[] = [];

  beforeEach(async () => {
    cluster = await startCluster({ services: ['storage'], storage: 'orrery' });
    const connection = await cluster.connect('apiserver');
    ({ host, bus, subjects } = connection);
    const metrics = new StorageMetrics(new MetricsRegistry(), host.clock);
    plain = new BusKeyValueStore(new StorageConnection(bus, subjects, host), metrics);
  });
  afterEach(async () => {
    for (const part of started.splice(0).reverse()) await cluster.settle(part.stop());
    await cluster.close();
  });

  async function encryption(source: string, metrics = new MetricsRegistry()): Promise<Encryption> {
    file = source;
    const config = { path: '/etc/enc.yaml', reload: true };
    const made = new Encryption(config, host, metrics, async () => Buffer.from(file));
    await cluster.settle(made.start());
    started.push(made);
    return made;
  }

  async function written(store: KeyValueStore, key = place, revision = 0): Promise<number> {
    const outcome = await cluster.settle(store.update(key, secret(), revision));
    expect(outcome.succeeded).toBe(true);
    return outcome.revision;
  }

  const stored = async (store: KeyValueStore, key = place) => (await cluster.settle(store.get(key))).stored;
  const head = async (key = place): Promise<string> =>
    Buffer.from((await stored(plain, key))?.value ?? []).toString('latin1', 0, 20);

  it('are ciphertext in the store, on its disk and in the registry log, and plain text for the API server', async () => {
    const encrypted = await encryption(configuration(aescbc('k')));
    const store = encrypted.storeBefore(plain);
    const cache = new ObjectCache(store, encrypted.busBefore(bus), subjects, host);
    await cluster.settle(cache.start());
    started.push(cache);
    const revision = await written(store);
    await cluster.settle(cache.waitFor(revision));

    expect(await head()).toBe('k8s:enc:aescbc:v1:k:');
    expect(await stored(store)).toMatchObject({ key: place, modRevision: revision, stale: false });
    expect(Buffer.from((await stored(store))?.value ?? [])).toEqual(Buffer.from(secret()));
    const cached = cache.resource('', 'secrets').get(place);
    expect(decodeObject(cached?.bytes ?? secret())).toMatchObject({
      metadata: { resourceVersion: String(revision) },
      stringData: { password },
    });

    // What would be found, if it were there.
    const visible = await written(store, '/registry/core/configmaps/default/a');
    await cluster.settle(cache.waitFor(visible));
    const traces = { disk: await tracesOn(cluster.disk('storage-1')), log: await tracesInLog(visible) };
    expect(traces).toEqual({ disk: 1, log: 1 });
  });

  it('are read as upstream writes them, and bound to the place that they have there', async () => {
    const nonce = Buffer.alloc(12, 'n');
    const cipher = createCipheriv('aes-256-gcm', Buffer.alloc(32, 'k'), nonce);
    cipher.setAAD(Buffer.from('/registry/secrets/default/a'));
    const sealed = Buffer.concat([cipher.update(secret()), cipher.final(), cipher.getAuthTag()]);
    const value = Buffer.concat([Buffer.from('k8s:enc:aesgcm:v1:k:'), nonce, sealed]);
    await cluster.settle(plain.create(place, value));
    const elsewhere = '/registry/core/secrets/default/b';
    await cluster.settle(plain.create(elsewhere, value));

    const source = configuration(aescbc('k').replace('aescbc', 'aesgcm'));
    const store = (await encryption(source)).storeBefore(plain);
    expect(Buffer.from((await stored(store))?.value ?? [])).toEqual(Buffer.from(secret()));
    await expect(stored(store, elsewhere)).rejects.toThrow(
      'Internal error occurred: unable to transform key "/registry/secrets/default/b": cipher: message authentication failed',
    );
  });

  it('are read also where upstream has stored them as protobuf, and written as JSON next', async () => {
    const store = (await encryption(configuration(aescbc('k')))).storeBefore(plain);
    const object = { kind: 'Secret', apiVersion: 'v1', metadata: { name: 'a' }, type: 'Opaque', data: { a: 'Yg==' } };
    await cluster.settle(store.create(place, encodeProtobuf(object)));
    const found = await stored(store);
    expect(found).toMatchObject({ stale: true });
    expect(decodeObject(found?.value ?? secret())).toEqual(object);
  });

  it('are written with the first provider and read with each; what another one has written is stale', async () => {
    const before = (await encryption(configuration(`${aescbc('a')}, {identity: {}}`))).storeBefore(plain);
    const revision = await written(before);
    const after = (await encryption(configuration(`${aescbc('b', 'a')}, {identity: {}}`))).storeBefore(plain);
    expect(await stored(after)).toMatchObject({ stale: true });
    await written(after, place, revision);
    expect(await head()).toBe('k8s:enc:aescbc:v1:b:');
    expect(await stored(after)).toMatchObject({ stale: false });
    await expect(stored(before)).rejects.toThrow(
      'unable to transform key "/registry/secrets/default/a": no matching key was found for the provided AES transformer',
    );
  });

  it('are taken back to plain text when that is the first provider', async () => {
    const revision = await written((await encryption(configuration(aescbc('a')))).storeBefore(plain));
    const store = (await encryption(configuration(`{identity: {}}, ${aescbc('a')}`))).storeBefore(plain);
    expect(await stored(store)).toMatchObject({ stale: true });
    await written(store, place, revision);
    expect(await head()).toBe('{"kind":"Secret","ap');
  });

  it.each([
    ['secrets', 'yes', 'no', 'no'],
    ['"*."', 'yes', 'no', 'no'],
    ['"*.apps"', 'no', 'yes', 'no'],
    ['pandas.bears.example', 'no', 'no', 'yes'],
    ['"*.*"', 'yes', 'yes', 'yes'],
  ])('that %s names are encrypted, and no others', async (resources, ...expected) => {
    const store = (await encryption(configuration(aescbc('k'), resources))).storeBefore(plain);
    const keys = ['core/secrets', 'apps/deployments', 'bears.example/pandas'].map((id) => `/registry/${id}/default/a`);
    const found: string[] = [];
    for (const key of keys) {
      await written(store, key);
      found.push((await head(key)).startsWith('k8s:enc:') ? 'yes' : 'no');
    }
    expect(found).toEqual(expected);
    await cluster.settle(store.create('/fences/a', Buffer.from('1')));
    expect(await head('/fences/a')).toBe('1');
  });

  it('have the first entry that names them most exactly', async () => {
    const entries = [
      `{resources: [secrets], providers: [{identity: {}}]}`,
      `{resources: ["*."], providers: [${aescbc('a')}]}`,
      `{resources: ["*.*"], providers: [${aescbc('b')}]}`,
    ];
    const source = configuration(aescbc('k')).replace(/resources: .*/, `resources: [${entries.join(', ')}]`);
    const store = (await encryption(source)).storeBefore(plain);
    for (const id of ['core/secrets', 'core/pods', 'apps/deployments'])
      await written(store, `/registry/${id}/default/a`);
    expect(await head('/registry/core/secrets/default/a')).toMatch(/^{/);
    expect(await head('/registry/core/pods/default/a')).toBe('k8s:enc:aescbc:v1:a:');
    expect(await head('/registry/apps/deployments/default/a')).toBe('k8s:enc:aescbc:v1:b:');
    const masked = source.replace('resources: [secrets], ', 'resources: ["*."], ');
    await expect(encryption(masked)).rejects.toThrow('resource "*." is masked by earlier rule "*."');
  });

  it('follow a changed file without a restart; a wrong one changes nothing', async () => {
    const metrics = new MetricsRegistry();
    const store = (await encryption(configuration(aescbc('a')), metrics)).storeBefore(plain);
    const revision = await written(store);
    file = configuration('{aescbc: }');
    await cluster.time.advance('1m');
    expect(metrics.text()).toContain('automatic_reloads_total{status="failure"} 1');
    expect(await stored(store)).toMatchObject({ stale: false });
    file = configuration(aescbc('b', 'a'));
    await cluster.time.advance('1m');
    expect(metrics.text()).toContain('automatic_reloads_total{status="success"} 1');
    expect(await stored(store)).toMatchObject({ stale: true });
    await written(store, place, revision);
    expect(await head()).toBe('k8s:enc:aescbc:v1:b:');
  });

  it('that cannot be decrypted keep the cache waiting, with the cause, until the key is there', async () => {
    await written((await encryption(configuration(aescbc('old')))).storeBefore(plain));
    const encrypted = await encryption(configuration(aescbc('k')));
    const cache = new ObjectCache(encrypted.storeBefore(plain), encrypted.busBefore(bus), subjects, host);
    const filled = cache.start();
    started.push(cache);
    await cluster.time.advance('10s');
    expect(cache.problem).toBe(
      'the cache cannot be filled: Internal error occurred: unable to transform key "/registry/secrets/default/a": no matching key was found for the provided AES transformer',
    );
    file = configuration(aescbc('k', 'old'));
    await cluster.settle(filled);
    expect(cache.resource('', 'secrets').size).toBe(1);
  });

  it('that another server writes with a key unknown here are read when the key is there, or skipped when they are gone', async () => {
    const other = (await encryption(configuration(aescbc('new')))).storeBefore(plain);
    const encrypted = await encryption(configuration(aescbc('k')));
    const cache = new ObjectCache(encrypted.storeBefore(plain), encrypted.busBefore(bus), subjects, host);
    await cluster.settle(cache.start());
    started.push(cache);
    const revision = await written(other);
    await cluster.time.advance('10s');
    expect(cache.revision).toBeLessThan(revision);
    expect(cache.problem).toContain('unable to transform key');
    const { revision: deleted } = await cluster.settle(plain.delete(place, revision));
    await cluster.time.advance('10s');
    expect(cache.revision).toBe(deleted);
    expect(cache.problem).toBeUndefined();
  });

  /** How many files of a disk hold the password. */
  async function tracesOn(disk: Disk, folder = ''): Promise<number> {
    let traces = 0;
    for (const name of await disk.list(folder)) {
      const path = folder === '' ? name : `${folder}/${name}`;
      const content = await disk.readFile(path);
      if (content === undefined) traces += await tracesOn(disk, path);
      else if (Buffer.from(content).includes(password)) traces += 1;
    }
    return traces;
  }

  /** How many entries of the registry log hold the password, up to a revision. */
  async function tracesInLog(last: number): Promise<number> {
    const log = await openRegistryLog(bus, subjects);
    const end = new AbortController();
    let traces = 0;
    for await (const { data, position } of log.follow({ after: 0, signal: end.signal })) {
      if (Buffer.from(data).includes(password)) traces += 1;
      if (position >= last) end.abort();
    }
    return traces;
  }
});
