import { afterEach, expect, it } from '@jest/globals';
import { openRegistryLog } from '@orrery/bus';
import { registryv1 } from '@orrery/proto';
import { MetricsRegistry } from '@orrery/service';
import { startCluster, type TestCluster } from '@orrery/testing';
import { StorageMetrics } from '../../apps/apiserver/src/metrics/storage-metrics.ts';
import { BusKeyValueStore } from '../../apps/apiserver/src/storage/bus-key-value-store.ts';
import { StorageConnection } from '../../apps/apiserver/src/storage/storage-connection.ts';
import { causeBeside, ownCause } from '../../apps/apiserver/src/storage/stored-cause.ts';

const keyOf = (name: string) => `/registry/core/configmaps/default/${name}`;
const namesUpTo = (count: number) => Array.from({ length: count }, (_, index) => `map-${index}`);

let cluster: TestCluster;
afterEach(() => cluster.close());

async function openStore(storage = {}) {
  cluster = await startCluster({ services: ['storage'], settings: { storage } });
  const { bus, subjects, host } = await cluster.connect('writer');
  const metrics = new StorageMetrics(new MetricsRegistry(), host.clock);
  const store = new BusKeyValueStore(new StorageConnection(bus, subjects, host), metrics);
  await cluster.settle(store.currentRevision());
  const seen = { requests: 0 };
  await bus.subscribe(subjects.kv(), () => void seen.requests++);
  /** Its name is also its value and its cause's verb. */
  const create = (name: string, lease = '0') =>
    store.create(keyOf(name), Buffer.from(name), lease, causeBeside(ownCause(name)));
  const createAll = (names: string[]) => cluster.settle(Promise.all(names.map((name) => create(name))));
  return { store, seen, create, createAll, log: await openRegistryLog(bus, subjects) };
}

it('70 creates at once take three requests, and each has its own revision and cause', async () => {
  const { seen, createAll, log } = await openStore();
  const names = namesUpTo(70);
  const outcomes = await createAll(names);
  expect(seen.requests).toBe(3);
  const entries = await Promise.all(outcomes.map(({ revision }) => log.entryAt(revision)));
  const events = entries.map((entry) => entry && registryv1.Event.decode(entry.data));
  expect(events).toMatchObject(names.map((name) => ({ name, cause: { verb: name } })));
});

it('only the creates of existing or repeated keys fail', async () => {
  const { createAll } = await openStore();
  await createAll(['old']);
  expect(await createAll(['a', 'old', 'b'])).toMatchObject([
    { succeeded: true },
    { succeeded: false, current: { key: keyOf('old') } },
    { succeeded: true },
  ]);
  expect((await createAll(['c', 'c', 'd'])).map(({ succeeded }) => succeeded)).toEqual([true, false, true]);
});

it('an expired lease fails only its own create', async () => {
  const { create } = await openStore();
  expect(await cluster.settle(Promise.allSettled([create('a'), create('b', '77')]))).toMatchObject([
    { value: { succeeded: true } },
    { reason: { name: 'LeaseNotFoundError' } },
  ]);
});

it('a later write does not overtake a create', async () => {
  const { store, create } = await openStore();
  const writes = [create('a'), store.update(keyOf('a'), Buffer.from('later'), 0)];
  expect(await cluster.settle(Promise.all(writes))).toMatchObject([{ succeeded: true }, { succeeded: false }]);
});

it('a batch has the same revisions after a crash of storage', async () => {
  const { store, createAll } = await openStore();
  const outcomes = await createAll(namesUpTo(5));
  await cluster.crash('storage-1');
  await cluster.start('storage-1');
  const { items } = await cluster.settle(store.page({ prefix: keyOf(''), limit: 10 }));
  expect(items.map(({ modRevision }) => modRevision)).toEqual(outcomes.map(({ revision }) => revision));
});

it('a member without a registry log publishes nothing, and still compacts', async () => {
  const { store, createAll, log } = await openStore({ publishesRegistryLog: false });
  const [first] = await createAll(namesUpTo(3));
  await cluster.time.advance('15m');
  expect(await log.lastPosition()).toBe(0);
  const past = store.page({ prefix: keyOf(''), limit: 10, revision: first?.revision });
  await expect(cluster.settle(past)).rejects.toMatchObject({ name: 'RevisionCompactedError' });
});
