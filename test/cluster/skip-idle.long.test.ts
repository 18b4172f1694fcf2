import { expect, it } from '@jest/globals';
import { ConfigMap, CronJob, Event, Job, Lease, Node, Pod } from '@orrery/api/objects';
import { LeaderElection } from '@orrery/client';
import { startCluster, type TestCluster } from '@orrery/testing';
import { closingAfterEach } from '../support/closing-after-each.ts';

const open = closingAfterEach();
const lease = { namespace: 'default', name: 'leader' };

async function compete(cluster: TestCluster, identity: string): Promise<LeaderElection> {
  const { api, host } = await cluster.connect(identity);
  const election = new LeaderElection(api, host, { lease, identity });
  election.start((signal) => new Promise((resolve) => signal.addEventListener('abort', () => resolve())));
  await cluster.clock.advance('1s');
  return election;
}

const renewals = async (cluster: TestCluster) =>
  (await cluster.events()).filter((line) => line.includes('default/leader')).length;

/** A Job at 00:08 that is deleted ten minutes after it ends, and its Events, which live for an hour. */
async function stateAfterAJob(skipIdle: boolean) {
  const settings = { scheduler: { leaderElect: false } };
  const cluster = await open(startCluster({ skipIdle, settings }));
  const pod = { restartPolicy: 'Never', containers: [{ name: 'main', image: 'main', command: ['sleep', '20'] }] };
  const jobTemplate = { spec: { ttlSecondsAfterFinished: 600, template: { spec: pod } } };
  await cluster.apply([
    {
      apiVersion: 'batch/v1',
      kind: 'CronJob',
      metadata: { name: 'report' },
      spec: { schedule: '8 0 * * *', jobTemplate },
    },
  ]);
  const { resourceVersion } = (await cluster.api.list(ConfigMap)).metadata;
  await cluster.time.advance('80m');
  const [cronJob] = (await cluster.api.list(CronJob)).items;
  const [node] = (await cluster.api.list(Node)).items;
  const { items: leases } = await cluster.api.list(Lease);
  const state = {
    now: cluster.time.now(),
    cronJob: cronJob?.status,
    counts: await Promise.all(
      [Job, Pod, Event].map(async (type) => (await cluster.api.list(type as typeof Pod)).items.length),
    ),
    node: node?.status.conditions?.map(({ type, status, lastTransitionTime }) => [type, status, lastTransitionTime]),
    leases: leases.map(({ metadata, spec }) => [metadata.name, spec.leaseTransitions, spec.renewTime]),
    oldList: (await cluster.raw.get(`/api/v1/configmaps?resourceVersion=${resourceVersion}&resourceVersionMatch=Exact`))
      .status,
  };
  return { state, writes: (await cluster.history()).length };
}

it('skipIdle ends in the state that firing every timer does, with fewer writes', async () => {
  const [skipped, fired] = [await stateAfterAJob(true), await stateAfterAJob(false)];
  expect(skipped.state).toEqual(fired.state);
  expect(fired.state).toMatchObject({
    cronJob: { lastScheduleTime: '2026-01-01T00:08:00Z' },
    counts: [0, 0, 0],
    oldList: 410,
  });
  expect(skipped.writes).toBeLessThan(0.5 * fired.writes);
});

it("skips a sole candidate's renewals, but none while another waits for the Lease [long]", async () => {
  const cluster = await open(startCluster({ skipIdle: true, services: ['storage', 'apiserver'], storageReplicas: 3 }));
  const first = await compete(cluster, 'first');
  await cluster.clock.advance('24h');
  const alone = await renewals(cluster);
  expect(alone).toBeLessThan(400);

  const second = await compete(cluster, 'second');
  await cluster.clock.advance('6m');
  expect((await renewals(cluster)) - alone).toBeGreaterThanOrEqual(180);
  expect((await cluster.api.get(Lease, lease))?.spec).toMatchObject({ holderIdentity: 'first', leaseTransitions: 0 });
  await cluster.settle(Promise.all([first.stop(), second.stop()]));
});

it('skips after a restore and a crash of storage, and in a fork [long]', async () => {
  const cluster = await open(startCluster({ skipIdle: true }));
  await cluster.restore(await cluster.snapshot());
  await cluster.crash('storage-1');
  await cluster.start('storage-1');
  for (const one of [cluster, await open(cluster.fork())]) {
    const before = (await one.api.list(Node)).metadata.resourceVersion;
    await one.clock.advance('24h');
    const { items, metadata } = await one.api.list(Node);
    expect(Number(metadata.resourceVersion) - Number(before)).toBeLessThan(1_500);
    expect(items[0]?.spec.taints ?? []).toEqual([]);
  }
});
