import { Ingress, NetworkPolicy, Node, Service } from '@orrery/api';
import type { Cloud } from '@orrery/cloud-controller-manager';
import type { TestCluster } from '@orrery/testing';
import {
  defineGatewayApi,
  Gateway,
  gatewaySpec,
  HttpRoute,
  ingress,
  keyFor,
  waysIn,
} from '../../test/support/ingress.fixture.ts';

const cloud: Cloud = {
  instance: async ({ providerID }) =>
    providerID
      ? { state: 'gone' }
      : { providerID: 'cloud://1', addresses: [{ type: 'ExternalIP', address: '192.0.2.1' }] },
  ensureLoadBalancer: async () => [{ ip: '192.0.2.2' }],
  deleteLoadBalancer: async () => {},
};

/** Work for the cloud controller manager and the ingress controller. Objects are encrypted, so that both watch what they would follow. */
export function busyWaysIn(path: string) {
  const services = ['storage', 'apiserver', 'controller-manager'] as const;
  const options = {
    ...waysIn({ cloud }),
    services,
    controllers: ['serviceaccount-controller'],
    settings: { apiserver: { encryption: { path } } },
  };
  return { name: 'ways in', options, work };
}

async function work(cluster: TestCluster): Promise<void> {
  const { api } = cluster;
  const key = keyFor('shop');
  await defineGatewayApi(cluster);
  await cluster.settle(api.create(Ingress, ingress(key.name)));
  await cluster.waitFor(Ingress, key, (found) => found?.status.loadBalancer?.ingress !== undefined);
  const steps: (() => Promise<unknown>)[] = [
    // The backend is missing a second time, which raises the count of its event.
    () => api.create(Service, { metadata: key, spec: { ports: [{ port: 80 }] } }),
    () => api.delete(Service, key),
    () => api.create(Gateway, { metadata: key, spec: gatewaySpec({}) }),
    () => api.create(HttpRoute, { metadata: key, spec: { parentRefs: [key] } }),
    () => api.patch(Gateway, key, { type: 'merge', body: { spec: gatewaySpec({ port: 81 }) } }),
    () => api.create(NetworkPolicy, { metadata: key, spec: { podSelector: {} } }),
    () => api.delete(Ingress, key),
    () => api.create(Node, { metadata: { name: 'rented' }, spec: {} }),
  ];
  for (const step of steps) {
    await cluster.settle(step());
    await cluster.time.advance('1s');
  }
}
