import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Service } from '@orrery/api';
import { startCluster, type TestCluster } from '@orrery/testing';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ services: ['storage', 'apiserver'] });
});
afterAll(() => cluster.close());

const ports = [{ port: 80 }];

it('takes a Service whose name begins with a digit', async () => {
  const metadata = { namespace: 'default', name: '1st' };
  expect(await cluster.api.create(Service, { metadata, spec: { ports } })).toMatchObject({ metadata });
});

it("forgets a load balancer's address with the type", async () => {
  const { api } = cluster;
  const key = { namespace: 'default', name: 'outside' };
  const service = await api.create(Service, { metadata: key, spec: { type: 'LoadBalancer', ports } });
  await api.updateStatus(Service, { ...service, status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } } });
  const changed = await api.patch(Service, key, { type: 'merge', body: { spec: { type: 'ClusterIP' } } });
  expect(changed.status).toEqual({ loadBalancer: {} });
});
