import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Service, ServiceCIDR } from '@orrery/api';
import { startCluster, type TestCluster } from '@orrery/testing';

const range = { namespace: '', name: 'more' };
const address = '203.0.113.3';

describe('ranges of service addresses [ordered]', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({
      services: ['storage', 'apiserver', 'controller-manager'],
      settings: { apiserver: { serviceCidr: '10.96.0.0/30' } },
    });
  });
  afterAll(() => cluster.close());

  const service = (name: string, spec: object = {}) =>
    cluster.api.create(Service, { metadata: { namespace: 'default', name }, spec: { ports: [{ port: 80 }], ...spec } });
  const becomes = (status: string) =>
    cluster.waitFor(ServiceCIDR, range, (found) =>
      Boolean(found?.status.conditions?.some((condition) => condition.type === 'Ready' && condition.status === status)),
    );

  it('are added by a ServiceCIDR', async () => {
    await expect(service('early', { clusterIP: address })).rejects.toThrow('does not match the current range');
    await cluster.api.create(ServiceCIDR, { metadata: { name: range.name }, spec: { cidrs: ['203.0.113.0/28'] } });
    await becomes('True');
    expect((await service('asks', { clusterIP: address })).spec.clusterIP).toBe(address);
    await service('takes-the-last-one');
    expect((await service('overflows')).spec.clusterIP).toMatch(/^203\.0\.113\./);
  });

  it('stay until no service has an address of them', async () => {
    await cluster.api.delete(ServiceCIDR, range);
    await becomes('False');
    await expect(service('late', { clusterIP: '203.0.113.9' })).rejects.toThrow('does not match the current range');
    for (const name of ['asks', 'overflows']) await cluster.api.delete(Service, { namespace: 'default', name });
    await cluster.time.advance('11s');
    expect(await cluster.api.get(ServiceCIDR, range)).toBeUndefined();
  });

  it('exclude the default one while it is terminating', async () => {
    await cluster.api.delete(Service, { namespace: 'default', name: 'takes-the-last-one' });
    await cluster.api.delete(ServiceCIDR, { namespace: '', name: 'kubernetes' });
    await cluster.api.create(ServiceCIDR, { metadata: { name: range.name }, spec: { cidrs: ['203.0.113.0/28'] } });
    await becomes('True');
    expect((await service('migrated')).spec.clusterIP).toMatch(/^203\.0\.113\./);
  });
});
