import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ConfigMap, Event, Namespace, Node, PodTemplate, Secret } from '@orrery/api';
import { startCluster, type TestCluster } from '@orrery/testing';

describe('an owner reference', () => {
  let cluster: TestCluster;
  let uid: string;
  beforeEach(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver', 'controller-manager'] });
    await cluster.settle(cluster.api.create(Namespace, { metadata: { name: 'elsewhere' }, spec: {} }));
    const parent = await cluster.settle(
      cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name: 'parent' } }),
    );
    uid = parent.metadata.uid;
  });
  afterEach(() => cluster.close());

  const secret = (namespace: string, name: string, kind: string, owner: string) => {
    const ownerReferences = [{ apiVersion: 'v1', kind, name: owner, uid }];
    return cluster.settle(cluster.api.create(Secret, { metadata: { namespace, name, ownerReferences } }));
  };
  const warnings = async () => {
    const { items } = await cluster.settle(cluster.api.list(Event));
    return items.filter(({ reason }) => reason === 'OwnerRefInvalidNamespace').map(({ message }) => message);
  };

  it('means the object with that uid, kind, name and namespace; a copy with another of them has no owner', async () => {
    await secret('default', 'right', 'ConfigMap', 'parent');
    await secret('default', 'other-kind', 'Secret', 'parent');
    await secret('default', 'other-name', 'ConfigMap', 'someone');
    await secret('elsewhere', 'other-namespace', 'ConfigMap', 'parent');
    await cluster.time.advance('5s');
    const { items } = await cluster.settle(cluster.api.list(Secret));
    expect(items.map(({ metadata }) => metadata.name)).toEqual(['right']);
    expect(await warnings()).toEqual([
      `ownerRef [v1/ConfigMap, namespace: elsewhere, name: parent, uid: ${uid}] does not exist in namespace "elsewhere"`,
    ]);
  });

  it('of a cluster-scoped object to one in a namespace is a mistake that is told, and deletes nothing', async () => {
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'parent', uid }];
    await cluster.settle(cluster.api.create(Node, { metadata: { name: 'child', ownerReferences }, spec: {} }));
    await cluster.time.advance('5s');
    expect(await cluster.settle(cluster.api.get(Node, { namespace: '', name: 'child' }))).toBeDefined();
    expect(await warnings()).toContain(
      `ownerRef [v1/ConfigMap, namespace: , name: parent, uid: ${uid}] does not exist in namespace ""`,
    );
  });
});

it('a new leader of a young cluster knows from the log what has happened meanwhile, and lists none of it', async () => {
  const cluster = await startCluster({ services: ['storage', 'apiserver', 'controller-manager'], storage: 'orrery' });
  try {
    await cluster.stop('controller-manager-1');
    const template = { spec: { containers: [{ name: 'web', image: 'hello:1' }] } };
    const create = async (name: string, owner?: { name: string; uid: string }) => {
      const ownerReferences = owner && [{ apiVersion: 'v1', kind: 'PodTemplate', name: owner.name, uid: owner.uid }];
      const draft = { metadata: { namespace: 'default', name, ownerReferences }, template };
      return (await cluster.settle(cluster.api.create(PodTemplate, draft))).metadata;
    };
    const remove = (name: string) => cluster.settle(cluster.api.delete(PodTemplate, { namespace: 'default', name }));
    await create('of-gone', await create('gone'));
    await create('of-first', await create('twice'));
    await remove('gone');
    await remove('twice');
    await create('of-second', await create('twice'));

    await cluster.start('controller-manager-1');
    await cluster.time.advance('5s');
    const { text } = await cluster.raw.get('/metrics');
    const asked = text.matchAll(/^apiserver_request_total\{verb="(\w+)".*resource="podtemplates"/gm);
    expect(new Set(Array.from(asked, ([, verb]) => verb))).toEqual(new Set(['POST', 'GET', 'DELETE']));
    const { items } = await cluster.settle(cluster.api.list(PodTemplate));
    expect(items.map(({ metadata }) => metadata.name)).toEqual(['of-second', 'twice']);
  } finally {
    await cluster.close();
  }
});
