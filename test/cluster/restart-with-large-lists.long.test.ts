import { afterEach, describe, expect, it } from '@jest/globals';
import { ConfigMap, Deployment, Namespace, Pod, ReplicaSet } from '@orrery/api';
import { PAYLOAD_BYTES_MAX } from '@orrery/bus';
import { startCluster, type TestCluster } from '@orrery/testing';
import { deployment } from '../support/deployment.fixture.ts';

const dataBytes = 1_000_000;
const count = Math.ceil((1.2 * PAYLOAD_BYTES_MAX) / dataBytes);

/** Every component lists what it follows when it starts, and garbage collection lists everything. */
describe.each([
  ['the memory bus', 'memory'],
  ['NATS [needs nats-server]', 'nats'],
] as const)('a cluster whose ConfigMaps fill more than a message, on %s', (_name, bus) => {
  let cluster: TestCluster;
  afterEach(() => cluster.close());

  it('restarts all its components and goes on working', async () => {
    cluster = await startCluster({ bus, time: 'real' });
    await cluster.api.create(Namespace, { metadata: { name: 'crowded' }, spec: {} });
    for (let index = 0; index < count; index += 1) {
      const metadata = { namespace: 'crowded', name: `large-${index}` };
      await cluster.api.create(ConfigMap, { metadata, data: { text: 'x'.repeat(dataBytes) } });
    }
    await cluster.api.create(Deployment, deployment('before', 1));
    await cluster.waitForAll(Pod, (pods) => pods.length === 1);

    for (const unit of [...cluster.units].reverse()) await cluster.stop(unit);
    await cluster.startAll();

    await cluster.api.create(Deployment, deployment('after', 2));
    const after = { namespace: 'default', name: 'after' };
    await cluster.waitFor(Deployment, after, (object) => object?.status.readyReplicas === 2);
    await cluster.api.delete(Deployment, { namespace: 'default', name: 'before' });
    expect(await cluster.waitForAll(ReplicaSet, (all) => all.length === 1)).toHaveLength(1);
    await cluster.api.delete(Namespace, { namespace: '', name: 'crowded' });
    await cluster.waitFor(Namespace, { namespace: '', name: 'crowded' }, (object) => object === undefined);
    expect((await cluster.api.list(ConfigMap, { namespace: 'crowded' })).items).toEqual([]);
  });
});
