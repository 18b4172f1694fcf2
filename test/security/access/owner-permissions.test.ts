import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { cronTabDefinition } from '../../support/cron-tab-definition.ts';

const namespace = '/api/v1/namespaces/default';
const writer = { user: 'writer' };
const finalizer = { user: 'finalizer' };
const mergePatch = { contentType: 'application/merge-patch+json' };
const write = { verbs: ['get', 'create', 'update', 'patch'], apiGroups: [''], resources: ['configmaps'] };
const finalize = { verbs: ['update'], apiGroups: ['stable.example.com'], resources: ['crontabs/finalizers'] };

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({
    services: ['storage', 'apiserver'],
    settings: {
      apiserver: {
        admission: { enable: ['OwnerReferencesPermissionEnforcement'] },
        componentRights: { writer: [write], finalizer: [write, finalize] },
      },
    },
  });
});
afterAll(() => cluster.close());

const owned = (name: string, owner: object = {}) => ({
  metadata: { name, ownerReferences: [{ apiVersion: 'v1', kind: 'Secret', name: 'o', uid: 'u', ...owner }] },
});

it('lets an object have owners from those who may delete it, or make it', async () => {
  expect((await cluster.raw.post(`${namespace}/configmaps`, owned('new'), writer)).status).toBe(201);
  await cluster.raw.post(`${namespace}/configmaps`, { metadata: { name: 'old' } });
  const patch = (user: string) =>
    cluster.raw.request('PATCH', `${namespace}/configmaps/old`, owned('old'), { user, ...mergePatch });
  const refused = await patch('writer');
  expect([refused.status, refused.body.message]).toEqual([
    403,
    expect.stringContaining(`configmaps "old" is forbidden: cannot set an ownerRef on a resource you can't delete: `),
  ]);
  expect((await patch('system:admin')).status).toBe(200);
  const data = { data: { a: 'b' } };
  const unrelated = await cluster.raw.request('PATCH', `${namespace}/configmaps/old`, data, {
    ...writer,
    ...mergePatch,
  });
  expect(unrelated.status).toBe(200);
});

it('lets an object block owners from those who may finalize them', async () => {
  await cluster.raw.post('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', cronTabDefinition);
  const block = (name: string, user: object, owner: object = {}) =>
    cluster.raw.post(`${namespace}/configmaps`, owned(name, { blockOwnerDeletion: true, ...owner }), user);
  expect((await block('a', writer)).body.message).toContain(
    `cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on: `,
  );
  const cronTab = { apiVersion: 'stable.example.com/v1', kind: 'CronTab' };
  expect((await block('b', writer, cronTab)).status).toBe(403);
  expect((await block('c', finalizer, cronTab)).status).toBe(201);
  expect((await block('d', finalizer, { kind: 'Gear' })).body.message).toContain(
    'cannot set blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion v1 Kind Gear: no matches for kind "Gear" in version "v1"',
  );
  expect((await block('e', {}, { kind: 'Gear' })).status).toBe(201);
});
