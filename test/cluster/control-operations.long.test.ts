import { afterEach, describe, expect, it } from '@jest/globals';
import { ClusterRole, ConfigMap, Pod, ServiceAccount } from '@orrery/api/objects';
import { ClusterSnapshot, type TestCluster } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { printedFaultWarnings } from '../support/printed-fault-warnings.ts';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const printed = printedFaultWarnings();
const opened: TestCluster[] = [];
async function open(starting: Promise<TestCluster>): Promise<TestCluster> {
  opened.push(await starting);
  return starting;
}
afterEach(async () => {
  for (const cluster of opened.splice(0)) await cluster.close();
});

const key = (name: string) => ({ namespace: 'default', name });
const create = (cluster: TestCluster, name: string) =>
  cluster.settle(cluster.api.create(ConfigMap, { metadata: { ...key(name), labels: { own: 'yes' } } }));
const names = async (cluster: TestCluster) =>
  (await cluster.api.list(ConfigMap, { labelSelector: 'own' })).items.map(({ metadata }) => metadata.name);

async function control(cluster: TestCluster, resource: string, spec: object, name = 'base') {
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ metadata: { name }, spec }),
  };
  const response = await cluster.settle(
    cluster.fetch(`https://cluster/apis/control.orrery.dev/v1/${resource}`, request),
  );
  return { code: response.status, ...((await response.json()) as { message?: string; status?: object }) };
}

async function expectToRunPods(cluster: TestCluster): Promise<void> {
  await cluster.api.create(Pod, { metadata: key('probe'), spec: { containers: [{ name: 'main', image: 'web' }] } });
  const pod = await cluster.waitFor(Pod, key('probe'), (one) => one?.status.phase === 'Running');
  expect(pod?.spec.nodeName).toBe('node-1');
}

describe('a snapshot of an earlier version', () => {
  it('restores into each later one', async () => {
    const snapshots: ClusterSnapshot[] = [];
    for (const version of ['1.33', '1.34', '1.35', '1.36', '1.37', '1.38']) {
      const cluster = await open(startQuietCluster({ version }));
      await cluster.settle();
      const own = await cluster.snapshot();
      for (const snapshot of snapshots) {
        await cluster.restore(snapshot);
        await expectToRunPods(cluster);
      }
      snapshots.push(own);
    }
  });

  it('is forked into a later one [long]', async () => {
    const cluster = await open(startQuietCluster());
    await cluster.settle();
    await expectToRunPods(await open(cluster.fork({ version: '1.37' })));
  });
});

describe('a restore that cannot finish', () => {
  it('names the service that does not start, with its reason, and leaves the clock usable', async () => {
    const cluster = await open(startQuietCluster());
    const role = (await cluster.api.get(ClusterRole, { namespace: '', name: 'system:kube-scheduler' })) as ClusterRole;
    const annotations = { 'rbac.authorization.kubernetes.io/autoupdate': 'false' };
    await cluster.api.update(ClusterRole, { ...role, metadata: { ...role.metadata, annotations }, rules: [] });
    await expect(cluster.restore(await cluster.snapshot())).rejects.toThrow(
      /timed out after 2m0s waiting for scheduler-1 to start; scheduler-1: .*cannot list/,
    );
    await cluster.clock.advance('1s');
  });

  it('changes nothing if it cannot record its intent', async () => {
    const cluster = await open(startQuietCluster());
    await cluster.settle();
    const snapshot = await cluster.snapshot();
    await create(cluster, 'later');
    cluster.disks.get('test')?.fillUp();
    await expect(cluster.restore(snapshot)).rejects.toThrow('no space left');
    expect(await names(cluster)).toEqual(['later']);
    await expectToRunPods(cluster);
  });

  it('rejects writes and saves, and completes by itself when there is room', async () => {
    const cluster = await open(startQuietCluster());
    await cluster.settle();
    await create(cluster, 'saved');
    const snapshot = await cluster.snapshot();
    await create(cluster, 'later');
    await expectToRunPods(cluster);
    cluster.disk('kubelet-node-1').fillUp(-1);
    await expect(cluster.restore(snapshot)).rejects.toThrow(/restore is incomplete.*no space left/);
    await expect(create(cluster, 'lost')).rejects.toThrow('being restored');
    await expect(cluster.snapshot()).rejects.toThrow('restore is incomplete');

    cluster.disk('kubelet-node-1').freeUp();
    await cluster.waitFor(ConfigMap, key('later'), (one) => one === undefined);
    await cluster.settle();
    expect(await names(cluster)).toEqual(['saved']);
    await expectToRunPods(cluster);
  });
});

it('a save that fails keeps the snapshot that it was to replace', async () => {
  const cluster = await open(startQuietCluster());
  await create(cluster, 'first');
  await control(cluster, 'snapshots', {});
  await create(cluster, 'second');
  expect(await control(cluster, 'snapshots', {})).toMatchObject({ code: 409 });
  cluster.disks.get('test')?.fillUp();
  expect((await control(cluster, 'snapshots', { replace: true })).message).toContain('no space left');
  cluster.disks.get('test')?.freeUp();
  await control(cluster, 'restores', { snapshot: 'base' });
  expect(await names(cluster)).toEqual(['first']);
});

it('a restore warns of a Fault that it ends without a strike', async () => {
  const cluster = await open(startQuietCluster({ services: ['storage', 'apiserver'] }));
  const snapshot = await cluster.snapshot();
  await control(cluster, 'faults', { kind: 'api-error', user: 'nobody' });
  await cluster.restore(snapshot);
  expect(printed).toEqual([expect.stringContaining('never struck')]);
});

describe('in real time [long]', () => {
  const isOnRealTime = ({ clock }: TestCluster): boolean => {
    const [before, now, after] = [Date.now(), clock.now(), Date.now()];
    return before <= now && now <= after;
  };

  it('the clock stays real through settles, restores and forks, until somebody moves it', async () => {
    const cluster = await open(startQuietCluster({ time: 'real' }));
    const real = await cluster.snapshot();
    await cluster.settle();
    expect(isOnRealTime(cluster)).toBe(true);
    await cluster.restore(real);
    expect(isOnRealTime(cluster)).toBe(true);
    await cluster.restore(new ClusterSnapshot({ ...real.content, followsRealTime: undefined }, {}));
    expect(isOnRealTime(cluster)).toBe(true);
    expect(isOnRealTime(await open(cluster.fork()))).toBe(true);

    await cluster.clock.advance('10m');
    const ahead = await cluster.snapshot();
    await cluster.restore(real);
    expect(isOnRealTime(cluster)).toBe(true);
    await cluster.restore(ahead);
    expect(cluster.clock.now()).toBeGreaterThanOrEqual(ahead.content.timeMs);
    await cluster.clock.pause();
    await cluster.restore(real);
    expect(cluster.clock.now()).toBe(real.content.timeMs);
  });

  it('a service that starts during an outage of the API recovers on a paused clock', async () => {
    const cluster = await open(startQuietCluster({ time: 'real' }));
    await cluster.waitFor(ServiceAccount, key('default'), Boolean);
    await cluster.crash('scheduler-1');
    await cluster.api.create(Pod, { metadata: key('late'), spec: { containers: [{ name: 'web', image: 'web' }] } });
    await cluster.clock.pause();
    const pausedAt = cluster.clock.now();
    await cluster.crash('apiserver-1');
    const starting = cluster.start('scheduler-1');
    await cluster.start('apiserver-1');
    await starting;
    await eventually('the scheduler has seen the pod', async () => {
      const pod = await cluster.api.get(Pod, key('late'));
      return pod?.status.conditions?.some(({ type }) => type === 'PodScheduled') === true;
    });
    expect(cluster.clock.now()).toBe(pausedAt);
  });

  it.each([
    ['advances', { duration: '1h' }, 'the advance timed out after 1s waiting for the controllers and nodes'],
    ['snapshots', {}, 'the save timed out after 1s waiting for storage to read the objects'],
  ])('%s end at their deadline while storage is down, and name it', async (resource, spec, expected) => {
    const cluster = await open(startQuietCluster({ time: 'real' }));
    await cluster.crash('storage-1');
    const { message } = await control(cluster, resource, { ...spec, timeout: '1s' });
    await cluster.start('storage-1');
    expect(message).toContain(expected);
    expect(message).toContain('storage-1: does not answer');
  });
});
