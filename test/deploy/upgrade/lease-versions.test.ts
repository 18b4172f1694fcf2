import { expect, it } from '@jest/globals';
import { Lease } from '@orrery/api/objects';
import { PROTOCOL_VERSION } from '@orrery/bus';
import { LeaderElection } from '@orrery/client';
import { startCluster } from '@orrery/testing';

const annotation = 'orrery.dev/protocol-version';

it('a Lease says the version of its holder, and is left alone where that was too far ahead', async () => {
  const cluster = await startCluster({ nodes: 0 });
  const found: Record<string, unknown> = {};
  for (const ahead of [-2, 1, 2]) {
    const lease = { namespace: 'kube-system', name: `ahead${ahead}` };
    const annotations = { [annotation]: String(PROTOCOL_VERSION + ahead) };
    await cluster.settle(cluster.api.create(Lease, { metadata: { ...lease, annotations }, spec: {} }));
    const { api, host } = await cluster.connect(lease.name);
    let failure = '';
    const onFailure = (error: unknown) => (failure = String(error));
    const election = new LeaderElection(api, host, { lease, identity: 'candidate', onFailure });
    election.start((signal) => new Promise((resolve) => signal.addEventListener('abort', () => resolve())));
    await cluster.time.advance(1_000);
    const now = await cluster.settle(cluster.api.get(Lease, lease));
    found[ahead] = [election.leading, Number(now?.metadata.annotations?.[annotation]), failure];
    await cluster.settle(election.stop());
  }
  await cluster.close();
  expect(found).toEqual({
    [-2]: [true, PROTOCOL_VERSION, ''],
    1: [true, PROTOCOL_VERSION, ''],
    2: [false, PROTOCOL_VERSION + 2, expect.stringContaining('the Lease kube-system/ahead2 has protocol version')],
  });
}, 60_000);
