import { expect, it } from '@jest/globals';
import { services } from '@orrery/cluster';
import { planTestCluster } from './plan-test-cluster.ts';
import { silentClusterCertificates } from './silent-cluster-certificates.ts';

it('lists every setting that a test cluster gives its services', async () => {
  const facts = { nodes: ['node-1'], certificates: await silentClusterCertificates(), apiPorts: [] };
  for (const { service, settings } of planTestCluster({ addOns: true, recorder: true, logCollector: true }, facts))
    for (const [name, value] of Object.entries(settings))
      if (value !== undefined) expect(Object.keys(services[service].settingNames)).toContain(name);
});
