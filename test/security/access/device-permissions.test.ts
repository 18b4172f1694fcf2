import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';

const claims = '/apis/resource.k8s.io/v1/namespaces/default/resourceclaims';
const mergePatch = { contentType: 'application/merge-patch+json' };
const driver = 'gpu.example.com';
const rule = (verbs: string[], ...resources: string[]) => ({ verbs, apiGroups: ['resource.k8s.io'], resources });
const write = rule(['get', 'create', 'patch'], 'resourceclaims', 'resourceclaims/status');

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({
    services: ['storage', 'apiserver'],
    settings: {
      apiserver: {
        componentRights: {
          writer: [write],
          binder: [write, rule(['patch'], 'resourceclaims/binding')],
          driver: [write, rule(['arbitrary-node:patch'], 'resourceclaims/driver')],
        },
      },
    },
  });
});
afterAll(() => cluster.close());

const create = (name: string, more: object = {}) => {
  const requests = [{ name: 'gpu', exactly: { deviceClassName: 'gpu', ...more } }];
  return cluster.raw.post(claims, { metadata: { name }, spec: { devices: { requests } } });
};
const tell = (name: string, status: object, user: string) =>
  cluster.raw.request('PATCH', `${claims}/${name}/status`, { status }, { user, ...mergePatch });

it('keeps admin access to namespaces that are marked for it', async () => {
  const refused = await create('admin', { adminAccess: true });
  expect([refused.status, refused.body.message]).toEqual([
    422,
    'ResourceClaim.resource.k8s.io "admin" is invalid: spec.devices.requests[0].adminAccess: Forbidden: admin access to devices requires the `resource.kubernetes.io/admin-access: true` label on the containing namespace',
  ]);
  const labels = { 'resource.kubernetes.io/admin-access': 'true' };
  await cluster.raw.request('PATCH', '/api/v1/namespaces/default', { metadata: { labels } }, mergePatch);
  expect((await create('admin', { adminAccess: true })).status).toBe(201);
});

describe('the status of a claim [ordered]', () => {
  const device = { driver, pool: 'main', device: 'gpu-0' };
  const allocation = { devices: { results: [{ request: 'gpu', ...device }] } };

  it('is written by those who may bind it, and for its devices by their driver', async () => {
    await create('shared');
    const refused = await tell('shared', { allocation }, 'writer');
    expect([refused.status, refused.body.message]).toEqual([
      422,
      expect.stringContaining(
        'status.allocation: Forbidden: changing status.allocation or status.reservedFor requires resource="resourceclaims/binding", verb="patch" permission: ',
      ),
    ]);
    expect((await tell('shared', { allocation }, 'binder')).status).toBe(200);
    const devices = [{ ...device, data: { ready: true } }];
    const foreign = await tell('shared', { devices }, 'binder');
    expect(foreign.body.message).toContain(
      'User "binder" cannot arbitrary-node:patch resource "resourceclaims/driver"',
    );
    expect((await tell('shared', { devices }, 'driver')).status).toBe(200);
  });

  it('forgets what was told of devices that are given back', async () => {
    const given = await tell('shared', { allocation: null }, 'binder');
    expect([given.status, given.body.status]).toEqual([200, {}]);
  });
});
