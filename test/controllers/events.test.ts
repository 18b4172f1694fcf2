import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ConfigMap, Event } from '@orrery/api';
import { ApiEventRecorder } from '@orrery/client';
import { startCluster, type TestCluster } from '@orrery/testing';

describe('an event recorder', () => {
  let cluster: TestCluster;
  let recorder: ApiEventRecorder;
  beforeEach(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'] });
    const { api, host } = await cluster.connect('reporter');
    recorder = new ApiEventRecorder(api, host, { component: 'reporter' });
  });
  afterEach(() => cluster.close());

  const configMap = (name: string) =>
    cluster.settle(cluster.api.create(ConfigMap, { metadata: { name, namespace: 'default' } }));
  const events = async () => (await cluster.settle(cluster.api.list(Event, { namespace: 'default' }))).items;

  it('goes on after an object has had more events than it may have', async () => {
    const [noisy, quiet] = [await configMap('noisy'), await configMap('quiet')];
    for (let count = 1; count <= 30; count++) {
      recorder.event(noisy, 'Warning', 'Unhealthy', 'probe failed');
      await cluster.settle(recorder.flush());
    }
    recorder.event(quiet, 'Normal', 'Started', 'started');
    await cluster.settle(recorder.flush());
    expect((await events()).map(({ reason, count }) => [reason, count])).toEqual([
      ['Unhealthy', 25],
      ['Started', 1],
    ]);
  });

  it('sends a burst of 100, then 50 a second, and counts repetitions that still wait in one write', async () => {
    const object = await configMap('settings');
    const about = (index: number) => ({ ...object, metadata: { ...object.metadata, uid: `${index}` } });
    for (let index = 0; index < 200; index++) {
      recorder.event(about(index), 'Normal', 'Seen', 'seen');
      recorder.event(about(index), 'Normal', 'Seen', 'seen');
    }
    await cluster.time.advance(10);
    expect(await events()).toHaveLength(100);
    await cluster.time.advance('1s');
    expect(await events()).toHaveLength(150);
    await cluster.settle(recorder.flush());
    const all = await events();
    expect(all).toHaveLength(200);
    expect(all.every(({ count }) => count === 2)).toBe(true);
  });

  it('sends a batch in the order of recording', async () => {
    const object = await configMap('settings');
    const reasons = Array.from({ length: 20 }, (_, index) => `Step${index}`);
    for (const reason of reasons) recorder.event(object, 'Normal', reason, 'done');
    await cluster.settle(recorder.flush());
    const written = (await events()).sort(
      (a, b) => Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion),
    );
    expect(written.map(({ reason }) => reason)).toEqual(reasons);
  });

  it('drops new events while 1,000 wait, and says so once', async () => {
    const object = await configMap('settings');
    const about = (index: number) => ({ ...object, metadata: { ...object.metadata, uid: `${index}` } });
    for (let index = 0; index < 1200; index++) recorder.event(about(index), 'Normal', 'Seen', 'seen');
    const warnings = cluster.log.lines.filter(({ message }) => message === 'too many events wait, dropping new ones');
    expect(warnings).toHaveLength(1);
  });
});
