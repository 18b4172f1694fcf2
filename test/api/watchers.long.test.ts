import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { HttpsCluster } from '../support/https-cluster.ts';
import { OpenWatch, type WatchEvent } from '../support/https-exchange.ts';
import type { ReadObject } from '../support/test-namespace.ts';
import { HttpsRequests } from './https-requests.ts';

const label = 'region';

describe('a watch of config maps', () => {
  let cluster: HttpsCluster;
  let api: HttpsRequests;
  beforeAll(async () => {
    cluster = await HttpsCluster.start();
    api = new HttpsRequests(cluster);
  });
  afterAll(() => cluster.stop());

  /** The path of the config maps of a new namespace. */
  const configMapsOf = async (namespace: string): Promise<string> => {
    await api.create('/api/v1/namespaces', { metadata: { name: namespace } });
    return `/api/v1/namespaces/${namespace}/configmaps`;
  };
  const create = (path: string, name: string, value: string) =>
    api.create(path, { metadata: { name, labels: { [label]: value } } });
  const remove = (path: string, name: string) => api.delete(`${path}/${name}`);
  const edit = (path: string, name: string, edition: string) =>
    api.update(`${path}/${name}`, (configMap) => {
      configMap.data = { ...configMap.data, edition };
    });
  const relabel = (path: string, name: string, value: string) =>
    api.update(`${path}/${name}`, (configMap) => {
      configMap.metadata.labels[label] = value;
    });
  const watch = (path: string, values: readonly string[], resourceVersion = '') => {
    const labelSelector = `${label} in (${values.join(',')})`;
    const query = new URLSearchParams({ watch: 'true', labelSelector, ...(resourceVersion && { resourceVersion }) });
    return OpenWatch.open(cluster, `${path}?${query}`);
  };
  /** The next event must be this one: so it is also said that there was no other before. */
  const expectNext = async (open: OpenWatch, type: string, object?: ReadObject): Promise<WatchEvent | undefined> => {
    const [event] = await open.next(1);
    expect(event?.type).toBe(type);
    if (object !== undefined) expect(event?.object).toEqual(object);
    return event;
  };

  it('gets only the events that its selector matches, while selectors overlap', async () => {
    const path = await configMapsOf('several-watchers');
    const [a, b, both] = await Promise.all([
      watch(path, ['east']),
      watch(path, ['west']),
      watch(path, ['east', 'west']),
    ]);
    const expectBoth = async (one: OpenWatch, type: string, object?: ReadObject) => {
      await expectNext(one, type, object);
      await expectNext(both, type, object);
    };
    await expectBoth(a, 'ADDED', await create(path, 'tokyo', 'east'));
    await expectBoth(a, 'MODIFIED', await edit(path, 'tokyo', 'spring'));
    await expectBoth(a, 'MODIFIED', await edit(path, 'tokyo', 'summer'));
    await remove(path, 'tokyo');
    await expectBoth(a, 'DELETED');
    await expectBoth(b, 'ADDED', await create(path, 'lisbon', 'west'));
    await remove(path, 'lisbon');
    await expectBoth(b, 'DELETED');
    // Had one of them been told of the other's config map, this would not be its next event.
    await expectBoth(a, 'ADDED', await create(path, 'tokyo', 'east'));
    for (const open of [a, b, both]) open.close();
  });

  it('replays the changes after its resourceVersion, even of an object that is gone', async () => {
    const path = await configMapsOf('from-a-version');
    await create(path, 'prices', 'north');
    const first = await edit(path, 'prices', 'spring');
    const second = await edit(path, 'prices', 'summer');
    await remove(path, 'prices');
    const open = await watch(path, ['north'], first.metadata.resourceVersion);
    await expectNext(open, 'MODIFIED', second);
    await expectNext(open, 'DELETED');
    open.close();
  });

  it('neither loses nor repeats an event across a reconnect', async () => {
    const path = await configMapsOf('restarted');
    const values = ['north'];
    const broken = await watch(path, values);
    const created = await create(path, 'prices', 'north');
    await edit(path, 'prices', 'spring');
    await expectNext(broken, 'ADDED', created);
    const last = await expectNext(broken, 'MODIFIED');
    broken.close();
    const second = await edit(path, 'prices', 'summer');
    const restarted = await watch(path, values, last?.object.metadata.resourceVersion);
    await remove(path, 'prices');
    await expectNext(restarted, 'MODIFIED', second);
    await expectNext(restarted, 'DELETED');
    restarted.close();
  });

  it('reports DELETED and ADDED as a label leaves and re-enters its selector, and nothing in between', async () => {
    const path = await configMapsOf('moved');
    const open = await watch(path, ['north']);
    const created = await create(path, 'prices', 'north');
    const first = await edit(path, 'prices', 'spring');
    await relabel(path, 'prices', 'south');
    await expectNext(open, 'ADDED', created);
    await expectNext(open, 'MODIFIED', first);
    await expectNext(open, 'DELETED');
    await edit(path, 'prices', 'summer');
    const restored = await relabel(path, 'prices', 'north');
    const third = await edit(path, 'prices', 'autumn');
    await remove(path, 'prices');
    await expectNext(open, 'ADDED', restored);
    await expectNext(open, 'MODIFIED', third);
    await expectNext(open, 'DELETED');
    open.close();
  });

  it('agrees on the next revision with every other watch, whenever it joins a stream of writes', async () => {
    const path = await configMapsOf('same-order');
    let resourceVersion: string = (await api.get(path)).metadata.resourceVersion;
    const producing = new AbortController();
    const produced = produceChanges(path, producing.signal);
    const watches: OpenWatch[] = [];
    for (let round = 0; round < 100; round += 1) {
      const query = new URLSearchParams({ watch: 'true', resourceVersion });
      watches.push(await OpenWatch.open(cluster, `${path}?${query}`));
      const events = await Promise.all(watches.map((open) => open.next(1)));
      const versions = new Set(events.map(([event]) => event?.object.metadata.resourceVersion));
      expect(versions.size).toBe(1);
      resourceVersion = [...versions][0];
      expect(resourceVersion).toMatch(/^\d+$/);
    }
    producing.abort();
    for (const open of watches) open.close();
    await produced;
  });

  /** Creates, updates and deletes config maps, one after the other. */
  async function produceChanges(path: string, signal: AbortSignal): Promise<void> {
    for (let index = 0; !signal.aborted; index += 1) {
      await create(path, `prices-${index}`, 'order');
      if (index % 2 === 0) await edit(path, `prices-${index}`, 'spring');
      if (index >= 5) await remove(path, `prices-${index - 5}`);
    }
  }
});
