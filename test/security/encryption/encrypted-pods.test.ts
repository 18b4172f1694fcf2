import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { BusApiClient, createInformers, type Informer, type Informers } from '@orrery/client';
import { MetricsRegistry } from '@orrery/service';
import { startCluster, type TestCluster } from '@orrery/testing';
import { StorageMetrics } from '../../../apps/apiserver/src/metrics/storage-metrics.ts';
import { BusKeyValueStore } from '../../../apps/apiserver/src/storage/bus-key-value-store.ts';
import { StorageConnection } from '../../../apps/apiserver/src/storage/storage-connection.ts';

const key = (letter: string): string => `{name: ${letter}, secret: "${Buffer.alloc(32, letter).toString('base64')}"}`;
const configuration = (...providers: string[]): string => `kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources: [{resources: [pods], providers: [${providers.join(', ')}]}]
`;
const aesgcm = (...letters: string[]): string => `{aesgcm: {keys: [${letters.map(key).join(', ')}]}}`;
const identity = '{identity: {}}';
const nodeName = 'a';

let folder: string;
let cluster: TestCluster;
let informers: Informers;
/** Follows the pods of a node as its kubelet does. */
let ofNode: Informer<Pod>;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'encryption-'));
  const path = configure(identity);
  const settings = { apiserver: { encryption: { path, reload: true } } };
  cluster = await startCluster({ services: ['storage', 'apiserver'], apiServers: 2, storage: 'orrery', settings });
  const { bus, subjects, host } = await cluster.connect('kubelet');
  const api = new BusApiClient(bus, subjects, `system:node:${nodeName}`, { timers: host.timers });
  informers = createInformers({ api, bus, subjects, host });
  ofNode = informers.for(Pod, { fieldSelector: `spec.nodeName=${nodeName}`, route: nodeName });
  await cluster.settle(informers.start());
});
afterEach(async () => {
  await cluster.settle(informers.stop());
  await cluster.close();
  rmSync(folder, { recursive: true });
});

function configure(...providers: string[]): string {
  const path = join(folder, 'enc.yaml');
  writeFileSync(path, configuration(...providers));
  return path;
}

const namespace = '/api/v1/namespaces/default';
const type = { contentType: 'application/merge-patch+json' };

/** A pod comes, changes, and the one before it goes. */
async function change(count: number): Promise<void> {
  const spec = { containers: [{ name: 'c', image: 'i' }] };
  const answers = [
    await cluster.raw.post(`${namespace}/pods`, { metadata: { name: `p${count}` }, spec: { ...spec, nodeName } }),
    await cluster.raw.post(`${namespace}/pods`, { metadata: { name: `q${count}` }, spec: { ...spec, nodeName: 'b' } }),
    await cluster.raw.request('PATCH', `${namespace}/pods/p${count}`, { metadata: { labels: { is: 'new' } } }, type),
    await cluster.raw.request('DELETE', `${namespace}/pods/p${count - 1}?gracePeriodSeconds=0`),
  ];
  expect(answers.map(({ status }) => status)).toEqual([201, 201, 200, count === 1 ? 404 : 200]);
  await cluster.time.advance('1s');
}

it('a node hears of each change of its pods, and of no others, whatever they are stored with', async () => {
  await cluster.raw.post(`${namespace}/serviceaccounts`, { metadata: { name: 'default' } });
  const steps = [
    [aesgcm('a'), identity],
    [aesgcm('b', 'a'), identity],
    [identity, aesgcm('b', 'a')],
  ];
  let count = 0;
  for (const providers of steps) {
    configure(...providers);
    // Before the API servers have read it, and after: the first change there is one of a pod that was stored otherwise.
    for (const wait of ['0s', '61s', '0s']) {
      await cluster.time.advance(wait);
      count += 1;
      await change(count);
      const known = ofNode.lister.list().map(({ metadata }) => `${metadata.name} ${metadata.labels?.is}`);
      expect(known).toEqual([`p${count} new`]);
    }
  }
});

it('a node hears that its pod is gone also where nobody wrote down that it was there', async () => {
  await cluster.raw.post(`${namespace}/serviceaccounts`, { metadata: { name: 'default' } });
  configure(aesgcm('a'), identity);
  await cluster.time.advance('61s');
  await change(1);
  const { bus, subjects, host } = await cluster.connect('apiserver');
  const metrics = new StorageMetrics(new MetricsRegistry(), host.clock);
  const store = new BusKeyValueStore(new StorageConnection(bus, subjects, host), metrics);
  const key = '/registry-routes/core/pods/default/p1';
  const { stored } = await cluster.settle(store.get(key));
  expect(await cluster.settle(store.delete(key, stored?.modRevision ?? 0))).toMatchObject({ succeeded: true });
  await cluster.raw.request('DELETE', `${namespace}/pods/p1?gracePeriodSeconds=0`);
  await cluster.time.advance('10s');
  expect(ofNode.lister.list()).toEqual([]);
});
