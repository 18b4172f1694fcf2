import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { CronJob, type Draft, Event, Job, ServiceAccount } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const key = { namespace: 'default', name: 'report' };

/** Each minute a job whose container runs for that long. */
function report(spec: Partial<CronJob['spec']>, runs: string): Draft<CronJob> {
  const annotations = { 'simulation.orrery.dev/main.exit-after': runs };
  const containers = [{ name: 'main', image: 'report:1' }];
  const template = { metadata: { annotations }, spec: { restartPolicy: 'Never', containers } };
  return {
    metadata: key,
    spec: { schedule: '* * * * *', jobTemplate: { spec: { template } }, ...spec } as CronJob['spec'],
  };
}

describe('cron jobs', () => {
  let cluster: TestCluster;
  beforeEach(async () => {
    cluster = await startQuietCluster({ patience: '90s' });
    const account = { namespace: 'default', name: 'default' };
    await cluster.waitFor(ServiceAccount, account, (found) => found !== undefined);
  });
  afterEach(() => cluster.close());

  const create = (draft: Draft<CronJob>) => cluster.settle(cluster.api.create(CronJob, draft));
  const jobs = async () => (await cluster.settle(cluster.api.list(Job, { namespace: 'default' }))).items;
  const status = async () => (await cluster.settle(cluster.api.get(CronJob, key)))?.status;
  const reasons = async () => {
    const { items } = await cluster.settle(cluster.api.list(Event, { namespace: 'default' }));
    const told = items.filter(({ involvedObject }) => involvedObject.kind === 'CronJob');
    return [...new Set(told.map(({ reason }) => reason))].sort();
  };

  it('starts a job each minute, named after it, and keeps the last three', async () => {
    await create(report({ timeZone: 'Asia/Tokyo' }, '5s'));
    await cluster.time.advance('6m');
    const all = await jobs();
    expect(all).toHaveLength(3);
    for (const { metadata } of all) {
      const scheduled = metadata.annotations?.['batch.kubernetes.io/cronjob-scheduled-timestamp'] ?? '';
      expect(scheduled).toMatch(/:00\+09:00$/);
      expect(metadata.name).toBe(`report-${Date.parse(scheduled) / 60_000}`);
    }
    const { active, lastScheduleTime, lastSuccessfulTime } = (await status()) ?? {};
    expect(active).toBeUndefined();
    expect(Date.parse(lastSuccessfulTime ?? '') - Date.parse(lastScheduleTime ?? '')).toBeLessThan(10_000);
    expect(await reasons()).toEqual(['SawCompletedJob', 'SuccessfulCreate', 'SuccessfulDelete']);
  });

  it.each([
    ['Allow', 3, 3],
    ['Forbid', 1, 1],
    ['Replace', 1, 3],
  ])('%s: jobs that outlast a minute', async (concurrencyPolicy, running, started) => {
    await create(report({ concurrencyPolicy }, '1h'));
    await cluster.time.advance('190s');
    const created = await cluster.settle(cluster.api.list(Event, { namespace: 'default' }));
    const names = created.items.filter(
      ({ reason, message }) => reason === 'SuccessfulCreate' && /job/.test(message ?? ''),
    );
    expect([(await status())?.active?.length, (await jobs()).length, names.length]).toEqual([
      running,
      running,
      started,
    ]);
  });

  it('rests while it is suspended', async () => {
    await create(report({ suspend: true }, '1s'));
    await cluster.time.advance('190s');
    expect(await jobs()).toEqual([]);
  });

  it('its jobs go once their time after the end is over', async () => {
    const draft = report({}, '5s');
    Object.assign(draft.spec?.jobTemplate?.spec ?? {}, { ttlSecondsAfterFinished: 10 });
    await create(draft);
    await cluster.waitForAll(Job, (all) => all.length === 1);
    await cluster.time.advance('30s');
    expect(await jobs()).toEqual([]);
  });
});
