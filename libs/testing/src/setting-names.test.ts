import { expect, it } from '@jest/globals';
import { settingNames } from '@orrery/service';
import { planTestCluster } from './plan-test-cluster.ts';
import { silentClusterCertificates } from './silent-cluster-certificates.ts';
import type { TestServiceName, TestSettings } from './test-cluster-options.ts';

type KeysOf<T> = T extends unknown ? (string extends keyof T ? never : keyof T & string) : never;
type Declared = { [Name in TestServiceName]: `${Name}.${KeysOf<TestSettings[Name]>}` }[TestServiceName];
type Listed = { [Name in TestServiceName]: `${Name}.${(typeof settingNames)[Name][number]}` }[TestServiceName];

// A compile error here names a setting to add to `settingNames`, or to remove from it.
({}) satisfies Record<Exclude<Declared, Listed> | Exclude<Listed, Declared>, never>;

it('lists every setting that a test cluster gives its services', async () => {
  const facts = { nodes: ['node-1'], certificates: await silentClusterCertificates(), apiPorts: [] };
  for (const { service, settings } of planTestCluster({ addOns: true, recorder: true, logCollector: true }, facts))
    for (const [name, value] of Object.entries(settings))
      if (value !== undefined) expect(settingNames[service]).toContain(name);
});
