import { expect, it } from '@jest/globals';
import { apiServerNames, clusterLayout, ensureClusterCertificates, planCluster } from '@orrery/cluster';
import { MemoryDisk } from '@orrery/runtime';

it('only the controller manager has the key that makes users and nodes', async () => {
  const names = { apiserver: apiServerNames(), nodes: { 'node-1': ['127.0.0.1'] }, etcd: ['localhost'] };
  const certificates = await ensureClusterCertificates(new MemoryDisk(), names);
  const shape = { containers: 'runc', nodes: ['node-1'], storageReplicas: 3, apiPort: 6443, etcdPort: 2379 } as const;
  const plans = planCluster(shape, clusterLayout('/orrery'), certificates);
  const key = JSON.stringify(certificates.authority.key);
  const holders = plans.filter(({ settings }) => JSON.stringify(settings).includes(key)).map(({ service }) => service);
  expect(holders).toEqual(['controller-manager']);
});
