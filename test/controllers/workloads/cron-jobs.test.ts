import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { exerciseApiOperations, exerciseStatus } from '../../support/api-operations.ts';
import { eventually } from '../../support/eventually.ts';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { WorkloadRequests } from '../../support/workload-requests.ts';

/** Each minute a job that takes fifteen. */
function cronJob(concurrencyPolicy: string, spec: object = {}) {
  const containers = [{ name: 'export', image: 'busybox', command: ['sleep', '900'] }];
  const template = { spec: { restartPolicy: 'OnFailure', terminationGracePeriodSeconds: 0, containers } };
  return {
    metadata: { name: 'backup' },
    spec: { schedule: '* * ? * *', concurrencyPolicy, jobTemplate: { spec: { template } }, ...spec },
  };
}

describe('cron jobs', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster({ https: true });
  });
  afterAll(() => cluster.close());

  const jobsOf = async (work: WorkloadRequests): Promise<string[]> => {
    const { items } = await work.jobs.list();
    const isStaying = ({ metadata }: ReadObject) => metadata.deletionTimestamp === undefined;
    return items.filter(isStaying).map(({ metadata }: ReadObject) => metadata.name);
  };
  const activeOf = async (work: WorkloadRequests): Promise<string[]> =>
    ((await work.cronJobs.get('backup')).status.active ?? []).map(({ name }: ReadObject) => name);
  const untilActive = (work: WorkloadRequests, count: number) =>
    eventually(cluster, async () => (await activeOf(work)).length === count);

  it('list overlapping Jobs in status.active under the policy Allow', async () => {
    const work = await WorkloadRequests.in(cluster, 'allow-concurrent');
    await work.cronJobs.create(cronJob('Allow'));
    await untilActive(work, 2);
    expect((await jobsOf(work)).sort()).toEqual((await activeOf(work)).sort());
    await work.cronJobs.delete('backup');
  });

  it('let scheduled times pass while spec.suspend is set', async () => {
    const work = await WorkloadRequests.in(cluster, 'suspended');
    await work.cronJobs.create(cronJob('Allow', { suspend: true }));
    await cluster.time.advance('130s');
    expect(await activeOf(work)).toEqual([]);
    expect(await jobsOf(work)).toEqual([]);
    await work.cronJobs.delete('backup');
  });

  it('keep the running Job as the only one under the policy Forbid', async () => {
    const work = await WorkloadRequests.in(cluster, 'forbid-concurrent');
    await work.cronJobs.create(cronJob('Forbid'));
    await untilActive(work, 1);
    const [first] = await activeOf(work);
    await cluster.time.advance('130s');
    expect(await activeOf(work)).toEqual([first]);
    expect(await jobsOf(work)).toEqual([first]);
    await work.cronJobs.delete('backup');
  });

  it('delete the running Job before the next appears under the policy Replace', async () => {
    const work = await WorkloadRequests.in(cluster, 'replace-concurrent');
    await work.cronJobs.create(cronJob('Replace'));
    await untilActive(work, 1);
    const [first] = await jobsOf(work);
    await eventually(cluster, async () => {
      const jobs = await jobsOf(work);
      expect(jobs.length).toBeLessThanOrEqual(1);
      return jobs.length === 1 && jobs[0] !== first;
    });
    await work.cronJobs.delete('backup');
  });

  it('are discoverable, serve every verb, and store a lastScheduleTime written to /status', async () => {
    const { namespace } = await WorkloadRequests.in(cluster, 'cron-jobs');
    await exerciseApiOperations(cluster, {
      group: 'batch',
      version: 'v1',
      resource: 'cronjobs',
      subresources: ['status'],
      namespace,
      // Suspended, so that nobody but the test writes to them.
      template: { spec: cronJob('Allow', { suspend: true }).spec },
      beforeDelete: (cronJobs, { metadata }) =>
        exerciseStatus(cronJobs, metadata.name, {
          patched: { lastScheduleTime: '2026-01-01T00:00:00Z' },
          updated: { lastScheduleTime: '2026-01-02T00:00:00Z' },
        }),
    });
  });
});
