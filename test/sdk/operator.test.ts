import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap, Event, Namespace, Pod } from '@orrery/api';
import { Reconciler, type SyncContext } from '@orrery/controller';
import { defineKind, defineOperator, field, manifestsOf, type RunningOperator, Webhook } from '@orrery/operator';
import { startCluster, type TestCluster } from '@orrery/testing';
import { keyNamed, OldShop, Shop, shopOperator } from './shop.fixture.ts';

let cluster: TestCluster;
let first: RunningOperator;
beforeAll(async () => {
  const admission = { enable: ['OwnerReferencesPermissionEnforcement'] };
  cluster = await startCluster({ nodes: 0, patience: '20s', settings: { apiserver: { admission } } });
  first = await cluster.deploy(shopOperator);
});
afterAll(() => cluster.close());

const shops = () => Shop.client(cluster.api);
const filled = (name: string, count: number) =>
  cluster.waitFor(Shop, keyNamed(name), (shop) => shop?.status?.filled === count);
const path = (name: string) => `/apis/example.org/v1/namespaces/default/shops/${name}`;

describe('a kind that is defined once', () => {
  it('has defaults, types and columns', async () => {
    const shop = await cluster.api.create(Shop, { metadata: keyNamed('typed'), spec: { shelves: ['a'] } });
    expect(shop.spec.size satisfies number).toBe(3);
    // @ts-expect-error: the compiler refuses what the server does
    await expect(shops().create('x', { shelves: [], sign: 'blinks' })).rejects.toThrow('Unsupported value');
    // @ts-expect-error: as above
    await expect(cluster.api.create(Shop, { metadata: keyNamed('x'), spec: {} })).rejects.toThrow('Required');
    const { body } = await cluster.raw.get(path('typed'), { accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' });
    expect(body.rows[0].cells).toEqual(['typed', 3, expect.any(String)]);
  });

  it('has its rules enforced', async () => {
    await shops().create('ruled', { shelves: ['a', 'b'], sign: 'on' });
    await expect(shops().patch('ruled', { sign: 'off' })).rejects.toThrow('the sign stays');
    await expect(shops().patch('ruled', { size: 1 })).rejects.toThrow('too many shelves');
  });

  it('is converted between its versions, also for informers', async () => {
    await cluster.informer(OldShop);
    await OldShop.client(cluster.api).create('old', { shelves: 'a,b' });
    expect((await filled('old', 2))?.spec.shelves).toEqual(['a', 'b']);
    expect((await cluster.waitFor(OldShop, keyNamed('old'), Boolean))?.spec).toEqual({ shelves: 'a,b' });
    expect((await OldShop.client(cluster.api).get('old'))?.status?.filled).toBe(2);
  });

  it('may belong to no namespace, and own objects in one', async () => {
    const Mall = defineKind({ group: 'example.org', kind: 'Mall', namespaced: false, spec: {} });
    @Reconciler({ for: Mall, owns: [ConfigMap] })
    class MallReconciler {
      async sync(_: object, { apply }: SyncContext) {
        await apply(ConfigMap, { metadata: { namespace: 'default' } });
      }
    }
    await cluster.deploy(defineOperator({ name: 'malls', namespace: 'town', reconcilers: [MallReconciler] }));
    await Mall.client(cluster.api).create('mall', {});
    const made = await cluster.waitFor(ConfigMap, keyNamed('mall'), Boolean);
    await cluster.api.delete(ConfigMap, keyNamed('mall'));
    await cluster.waitFor(
      ConfigMap,
      keyNamed('mall'),
      (now) => now !== undefined && now.metadata.uid !== made?.metadata.uid,
    );
  });

  it.each([
    [{ kind: 'shop' }, 'CamelCase'],
    [{ group: 'shops' }, 'is a domain'],
    [{ spec: { size: field.integer } }, '"size" is no field'],
    [{ columns: { Size: '.spec.sise' } }, 'no field "sise"; there are size'],
    [{ colums: {} }, 'has no option "colums"'],
  ])('is refused with %j', (wrong: object, message) => {
    expect(() => defineKind({ group: 'example.org', kind: 'Shop', spec: { size: field.integer() }, ...wrong })).toThrow(
      message,
    );
  });
});

describe('a reconciler that syncs', () => {
  it('mends its own fields, leaves those of others, and prunes', async () => {
    await shops().create('books', { shelves: ['a', 'b'] });
    await filled('books', 2);
    await cluster.api.patch(ConfigMap, keyNamed('books-a'), {
      type: 'merge',
      body: { data: { shelf: 'x', note: 'mine' } },
    });
    await shops().patch('books', { shelves: ['a'] });
    const shop = await filled('books', 1);
    expect(shop?.status?.conditions).toMatchObject([{ type: 'Open', status: 'True', observedGeneration: 2 }]);
    expect((await cluster.api.get(ConfigMap, keyNamed('books-a')))?.data).toEqual({ shelf: 'a', note: 'mine' });
    expect(await cluster.api.get(ConfigMap, keyNamed('books-b'))).toBeUndefined();
    await cluster.waitForAll(Event, (all) => all.some(({ reason, count = 0 }) => reason === 'Filled' && count > 1));
  });

  it('holds an object until it is finalized; what it owns then goes with it', async () => {
    await cluster.api.create(Shop, {
      metadata: { ...keyNamed('busy'), labels: { customers: '2' } },
      spec: { shelves: ['a'] },
    });
    await filled('busy', 1);
    await shops().delete('busy');
    await cluster.time.advance('3s');
    expect((await shops().get('busy'))?.metadata.finalizers).toEqual(['example.org/shop']);
    await cluster.api.patch(Shop, keyNamed('busy'), { type: 'merge', body: { metadata: { labels: null } } });
    await cluster.waitFor(ConfigMap, keyNamed('busy-a'), (shelf) => shelf === undefined);
  });

  it('tells a terminal error in status and event, and prunes nothing then', async () => {
    await shops().create('bare', { shelves: ['a'] });
    await filled('bare', 1);
    await shops().patch('bare', { shelves: [] });
    await cluster.waitFor(Shop, keyNamed('bare'), (shop) => shop?.status?.conditions?.[0]?.status === 'False');
    await cluster.waitForAll(Event, (all) => all.some(({ message }) => message === 'a shop needs a shelf'));
    expect(await cluster.api.get(ConfigMap, keyNamed('bare-a'))).toBeDefined();
  });

  it('does not take an object of somebody else, and a wait in vain says so', async () => {
    await cluster.api.create(ConfigMap, { metadata: keyNamed('rival-a') });
    await shops().create('rival', { shelves: ['a'] });
    await expect(filled('rival', 1)).rejects.toThrow(
      'controller "shop", default/rival: ConfigMap default/rival-a exists and does not belong',
    );
  });
});

describe('webhooks in a test cluster', () => {
  it('change, warn and refuse', async () => {
    const { metadata } = await shops().create('hooked', { shelves: ['a'] });
    expect(metadata.annotations).toEqual({ 'example.org/founder': 'system:admin' });
    const { warnings } = await cluster.raw.request(
      'PATCH',
      path('hooked'),
      { spec: { size: 2 } },
      { contentType: 'application/merge-patch+json' },
    );
    expect(warnings.join()).toContain('the shop shrinks');
    await cluster.api.create(ConfigMap, { metadata: keyNamed('ban-casino') });
    await expect(shops().create('casino', { shelves: [] })).rejects.toThrow('denied the request: this name is banned');
  });

  it("time out, and spare the operator's own pods", async () => {
    @Webhook({ for: Pod })
    class Silent {
      validate() {
        return new Promise<void>(() => {});
      }
    }
    const operator = defineOperator({ name: 'silent', webhooks: [Silent] });
    await cluster.deploy(operator);
    const pod = { metadata: keyNamed('web'), spec: { containers: [{ name: 'web', image: 'web' }] } };
    await expect(cluster.settle(cluster.api.create(Pod, pod))).rejects.toThrow('context deadline exceeded');
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await cluster.api.patch(
      Namespace,
      { namespace: '', name: 'silent' },
      { type: 'merge', body: { metadata: { labels } } },
    );
    for (const { type, object } of manifestsOf(operator, { image: 'silent:1' }).slice(-1))
      await cluster.api.create(type, object);
    await cluster.waitForAll(Pod, (pods) => pods.length === 1);
  });
});

describe('an operator', () => {
  it('has no more rights than these, under which all of the above ran', () => {
    const rules = manifestsOf(shopOperator).flatMap(({ object }) => Reflect.get(object, 'rules') ?? []);
    expect(rules.map(({ resources, resourceNames = '*', verbs }) => `${resources} ${resourceNames} ${verbs}`)).toEqual([
      'shops * list,patch,watch',
      'configmaps * create,delete,get,list,patch,watch',
      'shops/status * update',
      'shops/finalizers * update',
      'events * create,patch',
      'mutatingwebhookconfigurations shops list,patch,watch',
      'validatingwebhookconfigurations shops list,patch,watch',
      'customresourcedefinitions shops.example.org list,patch,watch',
      'leases * create',
      'leases shops get,update',
      'secrets shops-webhooks create,get,list,patch,update,watch',
    ]);
  });

  it('claims nothing that belongs to others', () => {
    const guest = defineOperator({ name: 'guest', namespace: 'town' });
    expect(manifestsOf(guest).map(({ type }) => type)).not.toContain(Namespace);
    expect(() => defineOperator({ name: 'admin' })).toThrow('"admin-operator"');
  });

  it('works in one instance at a time', async () => {
    const second = await cluster.deploy(shopOperator);
    expect([first.leading, second.leading]).toEqual([true, false]);
    expect(second.metrics.text()).not.toContain('result="success"');
    await cluster.settle(first.stop());
    await shops().create('later', { shelves: ['a'] });
    await filled('later', 1);
    expect(second.metrics.text()).toContain('leader_election_master_status{name="shops"} 1');
  });
});
