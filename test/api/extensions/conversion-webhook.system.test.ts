import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { CustomObjectsApi, KubeConfig, type KubernetesObject, ListWatch, Watch } from '@kubernetes/client-node';
import type { TestCluster } from '@orrery/testing';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { OpenWatch } from '../../support/https-exchange.ts';
import { type ReadObject, TestNamespace } from '../../support/test-namespace.ts';
import { SampleWebhook } from '../admission/sample-webhook.ts';
import { hostPortVersions } from './host-port.ts';
import { TestDefinition } from './test-definition.ts';

const group = 'mirrors.test';

describe('a conversion webhook', () => {
  let https: HttpsCluster;
  let cluster: TestCluster;
  let sample: SampleWebhook;
  beforeAll(async () => {
    https = await HttpsCluster.start();
    cluster = https.cluster;
    sample = await SampleWebhook.start(cluster);
  });
  afterAll(async () => {
    await https.stop();
    await sample.stop();
  });

  async function define(name: string, versions: readonly object[]): Promise<TestDefinition> {
    await TestNamespace.create(cluster, name, { serviceAccount: false });
    const webhook = {
      clientConfig: sample.clientConfig('/addresses'),
      conversionReviewVersions: ['v1', 'v1beta1'],
    };
    const conversion = { strategy: 'Webhook', webhook };
    return TestDefinition.create(cluster, { name, group, scope: 'Namespaced', versions, conversion });
  }

  const asV1 = { apiVersion: `${group}/v1`, address: 'archive:873' };
  const asV2 = { apiVersion: `${group}/v2`, server: 'archive', port: '873' };
  /** What of an object is in one version and not in the other. */
  const fieldsOf = ({ apiVersion, address, server, port }: ReadObject) =>
    JSON.parse(JSON.stringify({ apiVersion, address, server, port }));

  it('reshapes an object that is read in another version than it is stored in', async () => {
    const scope = 'convert-object';
    const definition = await define(scope, hostPortVersions('v1'));
    const object = definition.object('debian', { address: 'archive:873' }, 'v1');
    await definition.requests('v1', scope).create(object);
    expect(fieldsOf(await definition.requests('v2', scope).get('debian'))).toEqual(asV2);
  });

  it('gives a list one shape although its items are stored in two versions', async () => {
    const scope = 'convert-list';
    const definition = await define(scope, hostPortVersions('v1'));
    const [v1, v2] = [definition.requests('v1', scope), definition.requests('v2', scope)];
    const object = (name: string) => definition.object(name, { address: 'archive:873' }, 'v1');
    await v1.create(object('debian'));
    await definition.update(({ spec }) => {
      spec.versions = hostPortVersions('v2');
    });
    await v1.create(object('fedora'));

    for (const [requests, fields] of [
      [v1, asV1],
      [v2, asV2],
    ] as const) {
      const { items } = await requests.list();
      expect(items.map(({ metadata }: ReadObject) => metadata.name)).toEqual(['debian', 'fedora']);
      expect(items.map(fieldsOf)).toEqual([fields, fields]);
    }
  });

  /** The changes that a client's informer sees, until it is stopped. */
  class SeenChanges {
    private readonly seen: string[] = [];
    private heard: () => void = () => undefined;
    private readonly informer: ListWatch<KubernetesObject>;

    constructor(path: string, plural: string, namespace: string, fieldSelector: string) {
      const config = new KubeConfig();
      config.loadFromString(https.kubeconfig);
      const api = config.makeApiClient(CustomObjectsApi);
      const list = () => api.listNamespacedCustomObject({ group, version: 'v2', namespace, plural, fieldSelector });
      this.informer = new ListWatch(path, new Watch(config), list, false, undefined, fieldSelector);
      for (const verb of ['add', 'delete'] as const) {
        this.informer.on(verb, ({ metadata }) => {
          this.seen.push(`${verb} ${metadata?.name}`);
          this.heard();
        });
      }
    }

    start = (): Promise<void> => this.informer.start();
    stop = (): Promise<void> => this.informer.stop();

    /** The next so many, once they are there. */
    async next(count: number): Promise<string[]> {
      while (this.seen.length < count) {
        await new Promise<void>((resolve) => {
          this.heard = resolve;
        });
      }
      return this.seen.splice(0, count);
    }
  }

  it('lets lists, watches and informers select by the fields of the version that they request', async () => {
    const scope = 'select-fields';
    const v2Fields = [{ jsonPath: '.server' }, { jsonPath: '.port' }];
    const definition = await define(
      scope,
      hostPortVersions('v1', { selectableFields: [{ jsonPath: '.address' }] }, { selectableFields: v2Fields }),
    );
    const [v1, v2] = [definition.requests('v1', scope), definition.requests('v2', scope)];
    const byServer = 'server=oslo';
    const byServerAndPort = 'server=oslo,port=21';
    const query = (selector: string) => `fieldSelector=${encodeURIComponent(selector)}`;
    const watch = ({ path }: { path: string }, selector: string) =>
      OpenWatch.open(https, `${path}?watch=true&${query(selector)}`);
    const watches = {
      server: await watch(v2, byServer),
      serverAndPort: await watch(v2, byServerAndPort),
      v1: await watch(v1, 'address=oslo:21'),
    };
    const informers = {
      server: new SeenChanges(v2.path, `${scope}s`, scope, byServer),
      serverAndPort: new SeenChanges(v2.path, `${scope}s`, scope, byServerAndPort),
    };
    for (const informer of Object.values(informers)) await informer.start();
    const eventsOf = async (open: OpenWatch, count: number) =>
      (await open.next(count)).map(({ type, object }) => `${type} ${object.metadata.name} of ${object.apiVersion}`);
    const listed = async (requests: typeof v2, selector: string) =>
      (await requests.list(query(selector))).items.map(({ metadata }: ReadObject) => metadata.name);

    await v2.create(definition.object('one', { server: 'oslo', port: '21' }, 'v2'));
    await v2.create(definition.object('two', { server: 'oslo', port: '873' }, 'v2'));
    await v2.create(definition.object('three', { server: 'lima' }, 'v2'));
    expect(await listed(v2, byServer)).toEqual(['one', 'two']);
    expect(await listed(v2, byServerAndPort)).toEqual(['one']);
    expect(await listed(v1, 'address=oslo:21')).toEqual(['one']);
    expect(await listed(v1, 'address=oslo:873')).toEqual(['two']);

    await v2.deleteCollection(query(byServerAndPort));
    await v2.update('two', (object) => {
      object.server = 'lima';
    });
    expect(await listed(v2, byServer)).toEqual([]);
    expect(await listed(v2, byServerAndPort)).toEqual([]);
    // The last of what each of them sees: nothing else came before.
    await v2.create(definition.object('last', { server: 'oslo', port: '21' }, 'v2'));

    const inV2 = `of ${group}/v2`;
    expect(await eventsOf(watches.server, 5)).toEqual([
      `ADDED one ${inV2}`,
      `ADDED two ${inV2}`,
      `DELETED one ${inV2}`,
      `DELETED two ${inV2}`,
      `ADDED last ${inV2}`,
    ]);
    expect(await eventsOf(watches.serverAndPort, 3)).toEqual([
      `ADDED one ${inV2}`,
      `DELETED one ${inV2}`,
      `ADDED last ${inV2}`,
    ]);
    expect(await eventsOf(watches.v1, 3)).toEqual([
      `ADDED one of ${group}/v1`,
      `DELETED one of ${group}/v1`,
      `ADDED last of ${group}/v1`,
    ]);
    expect(await informers.server.next(5)).toEqual(['add one', 'add two', 'delete one', 'delete two', 'add last']);
    expect(await informers.serverAndPort.next(3)).toEqual(['add one', 'delete one', 'add last']);
    for (const informer of Object.values(informers)) await informer.stop();
    for (const open of Object.values(watches)) open.close();
  });
});
