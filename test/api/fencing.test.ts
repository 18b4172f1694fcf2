import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ConfigMap, Lease, Service } from '@orrery/api/objects';
import { fenceAnnotation, guardedBy, type LeaseGuard, termOf } from '@orrery/client';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const namespace = 'default';
const renewTime = '2030-01-01T00:00:00.000000Z';
const deposed = { status: { code: 409, details: { causes: [{ reason: 'LeaderDeposed' }] } } };
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startQuietCluster({ services: ['storage', 'apiserver'] });
});
afterAll(() => cluster.close());

/** A client whose own guard never doubts its term, like that of a process which was stopped just before it sent. */
function writerOf(term: string) {
  const tenure = { term, inheritedVersion: '0', rejected: () => undefined };
  const guard: LeaseGuard = { isOutlived: false, problem: undefined, confirmed: async () => undefined, tenure };
  return guardedBy(cluster.api, guard);
}

async function leaderOf(name: string) {
  const metadata = { namespace, name, annotations: { [fenceAnnotation]: `requested ${renewTime} first ü` } };
  const lease = await cluster.api.create(Lease, { metadata, spec: { holderIdentity: 'first ü', renewTime } });
  return { lease, api: writerOf(`${namespace}/${name}/${termOf(lease)}`) };
}

it('the API server confirms the fence only for the renewal that requests it', async () => {
  const { lease } = await leaderOf('confirmed');
  expect(lease.metadata.annotations).toEqual({ [fenceAnnotation]: `enforced ${renewTime} first ü` });

  const metadata = { ...lease.metadata, annotations: { [fenceAnnotation]: `requested ${renewTime} first ü` } };
  const spec = { holderIdentity: 'first ü', renewTime: '2030-01-01T00:00:15.000000Z' };
  const taken = await cluster.api.update(Lease, { ...lease, metadata, spec });
  expect(taken.metadata.annotations).toEqual(metadata.annotations);
});

it.each<[string, object | undefined]>([
  ['taken', { spec: { holderIdentity: 'second' } }],
  ['retaken', { spec: { leaseTransitions: 1 } }],
  ['released', { spec: { holderIdentity: '' } }],
  ['stripped', { metadata: { annotations: null } }],
  ['deleted', undefined],
])('a leader writes across renewals, and nothing once its Lease is %s', async (name, body) => {
  const { api } = await leaderOf(name);
  const key = { namespace, name };
  const set = (text: string) => api.patch(ConfigMap, key, { type: 'merge', body: { data: { text } } });
  const create = (suffix: string) => api.create(ConfigMap, { metadata: { namespace, name: name + suffix } });
  await create('');
  await cluster.api.patch(Lease, key, { type: 'merge', body: { spec: { renewTime: '2030-01-01T00:00:02.000000Z' } } });
  await set('in its term');

  await (body ? cluster.api.patch(Lease, key, { type: 'merge', body }) : cluster.api.delete(Lease, key));

  await expect(set('too late')).rejects.toMatchObject(deposed);
  await expect(api.delete(ConfigMap, key)).rejects.toMatchObject(deposed);
  // Creates that are sent at once share a transaction, also with those of others.
  const bystander = cluster.api.create(ConfigMap, { metadata: { namespace, name: `bystander-${name}` } });
  expect(await Promise.allSettled([create('-a'), bystander, create('-b')])).toMatchObject([
    { reason: deposed },
    { status: 'fulfilled' },
    { reason: deposed },
  ]);
  const { items } = await cluster.api.list(ConfigMap, { namespace });
  expect(items.filter(({ metadata }) => metadata.name.startsWith(name))).toMatchObject([
    { data: { text: 'in its term' } },
  ]);
});

it("a leader's ordinary conflict stays one", async () => {
  const { api } = await leaderOf('conflict');
  const draft = { metadata: { namespace, name: 'conflict' } };
  await api.create(ConfigMap, draft);
  await expect(api.create(ConfigMap, draft)).rejects.toMatchObject({ status: { reason: 'AlreadyExists' } });
});

it('a rejected Service gives its address back', async () => {
  const service = { metadata: { namespace, name: 'web' }, spec: { clusterIP: '10.96.0.77', ports: [{ port: 80 }] } };
  await expect(writerOf('default/absent/0').create(Service, service)).rejects.toMatchObject(deposed);
  expect((await cluster.api.create(Service, service)).spec.clusterIP).toBe('10.96.0.77');
});

it('a malformed term is a bad request', async () => {
  const created = writerOf('../x').create(ConfigMap, { metadata: { namespace, name: 'malformed' } });
  await expect(created).rejects.toMatchObject({ status: { code: 400 } });
});
