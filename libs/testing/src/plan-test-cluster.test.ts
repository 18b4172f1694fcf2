import { expect, it } from '@jest/globals';
import { planTestCluster } from './plan-test-cluster.ts';
import { silentClusterCertificates } from './silent-cluster-certificates.ts';

it("keeps the hostPaths of real containers, as in orrery explore, away from the host's files", async () => {
  const facts = { nodes: ['node-1'], certificates: await silentClusterCertificates(), apiPorts: [], root: '/data' };
  const kubelet = planTestCluster({}, facts).find(({ service }) => service === 'kubelet');
  expect(kubelet?.settings).toHaveProperty('ownHostPaths');
});
