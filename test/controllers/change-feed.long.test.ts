import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { ConfigMap, type ObjectKey, Pod } from '@orrery/api';
import {
  type ChangeFeed,
  FeedExpiredError,
  HttpApiClient,
  type Informers,
  type ObjectChange,
  RegistryFeed,
  readKubeconfig,
  WatchFeed,
} from '@orrery/client';
import { ControllerRuntime, done, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import { startCluster, type TestCluster, type TestConnection } from '@orrery/testing';

let cluster: TestCluster;
let connection: TestConnection;
let https: HttpApiClient;

const encryptionConfiguration = `kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources:
- resources: ['*.*']
  providers: [{aesgcm: {keys: [{name: a, secret: "${Buffer.alloc(32, 'a').toString('base64')}"}]}}]
`;

/** Copies the data of each ConfigMap labelled `copy` into one named `…-copy`. */
@Reconciler({ for: ConfigMap })
class CopyReconciler {
  constructor(private readonly informers: Informers) {}

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const { lister } = this.informers.for(ConfigMap);
    const original = lister.get(key);
    const copy = { ...key, name: `${key.name}-copy` };
    if (original?.metadata.labels?.copy === undefined || lister.get(copy) !== undefined) return done();
    await api.create(ConfigMap, { metadata: copy, data: original.data });
    return done();
  }
}

const sides = ['the registry log over the bus', 'the registry log where it is encrypted', 'list and watch over HTTPS'];

/** What every change feed does: each side with its real counterpart. */
describe.each(sides)('a change feed by %s', (side) => {
  const isWatch = side.endsWith('HTTPS');
  const folder = mkdtempSync(join(tmpdir(), 'change-feed-'));
  let namespace: string;
  let count = 0;

  beforeAll(async () => {
    const path = join(folder, 'encryption.yaml');
    writeFileSync(path, encryptionConfiguration);
    const settings = { apiserver: side.endsWith('encrypted') ? { encryption: { path } } : {} };
    cluster = await startCluster({ services: ['storage', 'apiserver'], time: 'real', https: true, settings });
    connection = await cluster.connect('follower');
    https = new HttpApiClient(readKubeconfig(cluster.kubeconfig ?? ''), connection.host.timers);
  });
  afterAll(async () => {
    https.close();
    await cluster.close();
    rmSync(folder, { recursive: true });
  });

  beforeEach(async () => {
    count += 1;
    namespace = `${isWatch ? 'watch' : 'log'}-${count}`;
    await cluster.raw.post('/api/v1/namespaces', { metadata: { name: namespace } });
    await cluster.raw.post(`/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name: 'default' } });
  });

  const feedOf = <T extends ConfigMap | Pod>(
    type: Parameters<typeof https.list<T>>[0],
    fieldSelector = '',
    objectName?: string,
  ): ChangeFeed<T> => {
    const selection = { namespace, fieldSelector, ...(objectName && { objectName }) };
    return isWatch
      ? new WatchFeed(type, selection, https, connection.host.random)
      : new RegistryFeed(type, selection, connection);
  };
  const write = (name: string, value: string) =>
    cluster.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, { metadata: { name }, data: { value } });
  const change = (name: string, body: object, resource = 'configmaps') =>
    cluster.raw.request('PATCH', `/api/v1/namespaces/${namespace}/${resource}/${name}`, body, {
      contentType: 'application/merge-patch+json',
    });
  const remove = (name: string) => cluster.raw.request('DELETE', `/api/v1/namespaces/${namespace}/configmaps/${name}`);

  /** The next `wanted` changes behind a resourceVersion; bookmarks are left out. */
  async function changes(
    feed: ChangeFeed<ConfigMap | Pod>,
    after: string,
    wanted: number,
  ): Promise<{ told: string[]; last: string }> {
    const told: string[] = [];
    let last = after;
    const end = new AbortController();
    for await (const next of feed.follow(after, end.signal)) {
      if (next.kind !== 'bookmark') told.push(describeChange(next));
      last = next.resourceVersion;
      if (told.length === wanted) break;
    }
    end.abort();
    return { told, last };
  }

  it('lists all objects, page after page, with the version from which it goes on', async () => {
    for (let index = 0; index < 600; index += 1) await write(`c${index}`, 'x');
    const list = await feedOf(ConfigMap).list(new AbortController().signal);
    expect(new Set(list.items.map(({ metadata }) => metadata.name)).size).toBe(600);
    expect(list.items[0]).toMatchObject({ kind: 'ConfigMap', apiVersion: 'v1' });
    await write('next', '1');
    expect((await changes(feedOf(ConfigMap), list.metadata.resourceVersion, 1)).told).toEqual(['next 1']);
  });

  it('tells every change in order, and goes on where it was left', async () => {
    const feed = feedOf(ConfigMap);
    const { metadata } = await feed.list(new AbortController().signal);
    await write('a', '1');
    await write('b', '1');
    const first = await changes(feed, metadata.resourceVersion, 1);
    await change('a', { data: { value: '2' } });
    await remove('b');
    const rest = await changes(feed, first.last, 3);
    expect([...first.told, ...rest.told]).toEqual(['a 1', 'b 1', 'a 2', 'b gone']);
  });

  it('tells that an object is gone which the selection does not mean any more', async () => {
    const pod = { metadata: { name: 'p' }, spec: { containers: [{ name: 'c', image: 'i' }] } };
    const feed = feedOf(Pod, 'spec.nodeName=');
    const { metadata } = await feed.list(new AbortController().signal);
    await cluster.raw.post(`/api/v1/namespaces/${namespace}/pods`, pod);
    const binding = { metadata: { name: 'p' }, target: { kind: 'Node', name: 'node-1' } };
    await cluster.raw.post(`/api/v1/namespaces/${namespace}/pods/p/binding`, binding);
    expect((await changes(feed, metadata.resourceVersion, 2)).told).toEqual(['p ', 'p gone']);
  });

  it('tells nothing of other objects where it follows one name', async () => {
    const feed = feedOf(ConfigMap, 'metadata.name=a.b', 'a.b');
    const { metadata } = await feed.list(new AbortController().signal);
    for (const name of ['a', 'a.b', 'b']) await write(name, '1');
    for (const name of ['b', 'a.b']) await remove(name);
    expect((await changes(feed, metadata.resourceVersion, 2)).told).toEqual(['a.b 1', 'a.b gone']);
  });

  if (side === sides[0])
    it('gets no bookmark for a write in a namespace that it skips', async () => {
      const signal = new AbortController().signal;
      const feed = new RegistryFeed(ConfigMap, { namespace, skipsOtherNamespaces: true }, connection);
      const { metadata } = await feed.list();
      await cluster.raw.post('/api/v1/namespaces/default/configmaps', { metadata: { name: 'elsewhere' } });
      await write('here', '1');
      const entries = feed.follow(metadata.resourceVersion, signal)[Symbol.asyncIterator]();
      expect((await entries.next()).value).toMatchObject({ object: { metadata: { name: 'here' } } });
      await entries.return?.();
    });

  it('says that it has to be listed again where the changes behind a version cannot be told', async () => {
    // An API server that has started anew has no history; the log waits a while for a writer that may have to repeat itself.
    await cluster.stop('apiserver-1');
    await cluster.start('apiserver-1');
    const unknown = isWatch ? '1' : '99999999';
    await expect(changes(feedOf(ConfigMap), unknown, 1)).rejects.toBeInstanceOf(FeedExpiredError);
  });

  it('keeps informers and controllers at work, also after a restart of the API server', async () => {
    const { host } = connection;
    const runtime = new ControllerRuntime(isWatch ? { api: https, host } : connection);
    runtime.register(new CopyReconciler(runtime.informers));
    await runtime.start();
    const copied = async (name: string): Promise<void> => {
      const labels = { copy: 'yes' };
      await cluster.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, { metadata: { name, labels } });
      await cluster.waitFor(ConfigMap, { namespace, name: `${name}-copy` }, (object) => object !== undefined);
    };
    await copied('before');
    await cluster.stop('apiserver-1');
    await cluster.start('apiserver-1');
    await copied('after');
    await runtime.stop();
  });
});

function describeChange(change: Exclude<ObjectChange<ConfigMap | Pod>, { kind: 'bookmark' }>): string {
  if (change.kind === 'gone') return `${change.key.name} gone`;
  const { object } = change;
  return `${object.metadata.name} ${'data' in object ? object.data?.value : ''}`;
}
