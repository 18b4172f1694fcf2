import { expect, it } from '@jest/globals';
import { BusApiClient, createInformers, hasSelector, type Informers } from '@orrery/client';
import { ControllerRuntime } from '@orrery/controller';
import { controllers, ObjectGraph } from '@orrery/controller-manager';
import { startCluster } from '@orrery/testing';

it('no controller caches all ConfigMaps or Secrets', async () => {
  await using cluster = await startCluster({ services: ['storage', 'apiserver'] });
  const { host, bus, subjects } = await cluster.connect('manager');
  const from = { host, bus, subjects, api: new BusApiClient(bus, subjects, 'system:admin', host) };
  const config = { clusterCidr: '10.244.0.0/16', certificateAuthority: '', leaderElect: false };
  const parts = { ...from, config, graph: new ObjectGraph(from), signingAuthority: () => undefined };
  const cached = { whole: new Set<string>(), selected: new Set<string>() };
  const real = createInformers(from);
  const informers: Informers = Object.assign(Object.create(real), {
    for: ((type, options) => {
      cached[hasSelector(type) || options?.fieldSelector ? 'selected' : 'whole'].add(type.resource);
      return real.for(type, options);
    }) satisfies Informers['for'],
  });
  const runtime = Object.assign(new ControllerRuntime(from), { informers });

  for (const make of Object.values(controllers)) runtime.register((informers) => make({ ...parts, informers }));

  expect(cached.whole).toContain('pods');
  expect(cached.whole.intersection(new Set(['configmaps', 'secrets']))).toEqual(new Set());
  expect([...cached.selected]).toEqual(expect.arrayContaining(['configmaps', 'secrets']));
});
