import { EndpointSlice, Ingress } from '@orrery/api';
import { cloudControllerManagerService } from '@orrery/cloud-controller-manager';
import type { AnyService } from '@orrery/cluster';
import { dnsService } from '@orrery/dns';
import { ingressControllerService } from '@orrery/ingress-controller';
import type { TestCluster } from '@orrery/testing';
import { ingress } from '../../test/support/ingress.fixture.ts';
import { dnsSettings } from '../../test/support/obedient-machine.ts';

const namespace = 'kube-system';
const place = { advertiseAddress: '192.0.2.1', serverNode: 'node-1' };

/** The services of one of several servers: they elect leaders, and delete the EndpointSlices from the time of a single server. */
export function busyServer() {
  const moreServices = [
    { ...dnsService, settings: () => ({ ...dnsSettings, ...place }) },
    { ...ingressControllerService, settings: () => place },
    { ...cloudControllerManagerService, settings: () => ({ cidr: '192.0.2.224/28', leaderElect: true }) },
  ] as AnyService[];
  const services = ['storage', 'apiserver', 'controller-manager'] as const;
  return {
    name: 'several servers',
    options: { nodes: 0, services, controllers: ['serviceaccount-controller'], moreServices },
    work,
  };
}

async function work(cluster: TestCluster): Promise<void> {
  const { api } = cluster;
  await cluster.settle(api.create(Ingress, ingress('shop')));
  const ofSystem = (all: readonly EndpointSlice[]) => all.filter(({ metadata }) => metadata.namespace === namespace);
  await cluster.waitForAll(EndpointSlice, (all) => ofSystem(all).length === 2);
  for (const { metadata, addressType, endpoints } of (await cluster.settle(api.list(EndpointSlice, { namespace })))
    .items) {
    const { 'orrery.local/server-endpoints': _, ...labels } = metadata.labels ?? {};
    const name = labels['kubernetes.io/service-name'];
    await cluster.settle(api.create(EndpointSlice, { metadata: { namespace, name, labels }, addressType, endpoints }));
  }
  await cluster.time.advance('3s');
}
