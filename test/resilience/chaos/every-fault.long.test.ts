import { afterEach, describe, expect, it } from '@jest/globals';
import { faultKinds, faultText, readyExperiment } from '@orrery/chaos';
import { type ChaosFault, startCluster, type TestCluster } from '@orrery/testing';
import { faultSeeds } from '../faults/fault-seeds.ts';

const services = ['storage', 'apiserver', 'controller-manager', 'scheduler', 'kubelet', 'container-runtime'];

/** A storage member whose disk has failed a sync waits for its operator, as it should; a sole one has no other copy; the others are no fault of a service's code. */
const leftOut = ['disk-no-sync', 'disk-corrupt', 'evict', 'memory', 'api-lost', 'stale-list', 'dns-error'];

const faults = (Object.keys(faultKinds) as ChaosFault['kind'][])
  .filter((kind) => !leftOut.includes(kind))
  .flatMap((kind) =>
    services
      .filter((service) => !kind.startsWith('disk-') || service === 'storage')
      .filter((service) => !/^(api|watch)-/.test(kind) || service !== 'storage')
      .filter((service) => service !== 'container-runtime' || kind === 'kill' || kind === 'pause')
      .map((service): ChaosFault => ({ kind, service, ...(kind === 'kill' ? { after: '1s' } : { duration: '15s' }) })),
  );

describe.each(faultSeeds([1]))('a cluster in the middle of a rolling update (seed %d)', (seed) => {
  let cluster: TestCluster;
  afterEach(() => cluster.close());

  it.each(faults.map((fault) => [faultText(fault), fault] as const))('heals after %s', async (_, fault) => {
    cluster = await startCluster({ seed });
    const { metadata, spec } = readyExperiment('api-errors');
    const { verdict, reason } = await cluster.chaos.run({
      metadata,
      spec: {
        ...spec,
        seed,
        faults: [fault],
        probes: [{ kind: 'rollout', deployment: 'web' }, { kind: 'writes' }, { kind: 'nodes' }, { kind: 'services' }],
      },
    });
    expect(`${verdict}: ${reason}`).toMatch(/^Passed/);
  });
});
