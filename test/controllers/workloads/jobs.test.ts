import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import type { WatchEvent } from '../../support/https-exchange.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { marks, WorkloadRequests } from '../../support/workload-requests.ts';

const succeed = 'exit 0';
const fail = 'exit 1';
/** Goes on until it is stopped, and then counts as failed. */
const notTerminate = 'sleep 1000000';
/** Fails in the pods of marked indexes. */
const failMarked = 'test -f /marks/$JOB_COMPLETION_INDEX && exit 1; exit 0';

/** A job of four pods, two at once, whose only container runs `script` in a shell. */
function job(script: string, spec: object = {}, pod: object = {}, annotations: object = {}) {
  const container = { name: 'c', image: 'busybox', command: ['sh', '-c', script], volumeMounts: marks.volumeMounts };
  const template = {
    metadata: { annotations },
    spec: {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
      containers: [container],
      volumes: marks.volumes,
      ...pod,
    },
  };
  return { metadata: { name: 'e2e' }, spec: { parallelism: 2, completions: 4, ...spec, template } };
}

describe('jobs', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ https: true });
  });
  afterAll(() => cluster.close());

  const indexed = { completionMode: 'Indexed' };
  const podsOf = async (work: WorkloadRequests): Promise<ReadObject[]> =>
    (await work.pods.list('labelSelector=batch.kubernetes.io/job-name=e2e')).items;
  const untilReady = (work: WorkloadRequests, count: number) =>
    work.until(work.jobs, 'e2e', ({ status }) => status.ready === count);
  /** Waits for the condition `type`; answers the status, and why it is so. */
  const ended = async (work: WorkloadRequests, type: 'Complete' | 'Failed') => {
    const conditionOf = ({ status }: ReadObject) => status.conditions?.find((one: ReadObject) => one.type === type);
    await work.until(work.jobs, 'e2e', (one) => conditionOf(one)?.status === 'True');
    const found = await work.jobs.get('e2e');
    return { ...found.status, reason: conditionOf(found).reason };
  };

  it('[sig-apps] Job should allow to use the pod failure policy on exit code to fail the job early', async () => {
    const work = await WorkloadRequests.in(cluster, 'fail-job');
    const rules = [{ action: 'FailJob', onExitCodes: { operator: 'In', values: [1] } }];
    await work.jobs.create(job(fail, { podFailurePolicy: { rules } }));
    expect((await ended(work, 'Failed')).reason).toBe('PodFailurePolicy');
  });

  it('[sig-apps] Job should allow to use a pod failure policy to ignore failure matching on DisruptionTarget condition', async () => {
    const work = await WorkloadRequests.in(cluster, 'ignore-disruption');
    const rules = [{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] }];
    const spec = { ...indexed, parallelism: 3, completions: 3, backoffLimit: 2, podFailurePolicy: { rules } };
    await work.jobs.create(job(`test -f /marks/evicted && exit 0; ${notTerminate}`, spec));
    await untilReady(work, 3);
    const evicted = await podsOf(work);
    await work.mark('evicted');
    for (const { metadata } of evicted)
      await new ResourceRequests(cluster, `${work.pods.path}/${metadata.name}/eviction`).create({
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name: metadata.name },
      });
    const { reason, succeeded, failed } = await ended(work, 'Complete');
    expect({ reason, succeeded, failed }).toEqual({ reason: 'CompletionsReached', succeeded: 3 });
  });

  it('[sig-apps] Job should create pods for an Indexed job with completion indexes and specified hostname', async () => {
    const work = await WorkloadRequests.in(cluster, 'indexed');
    await work.jobs.create(job(succeed, indexed));
    expect(await ended(work, 'Complete')).toMatchObject({ reason: 'CompletionsReached', succeeded: 4 });
    const indexes = (await podsOf(work)).map(({ metadata, spec }) => [
      metadata.annotations['batch.kubernetes.io/job-completion-index'],
      spec.hostname,
    ]);
    expect(indexes.sort()).toEqual(['0', '1', '2', '3'].map((index) => [index, `e2e-${index}`]));
  });

  const bySuccessPolicy = async (namespace: string, rule: object, spec: object, marked: readonly string[]) => {
    const work = await WorkloadRequests.in(cluster, namespace);
    await work.mark(...marked);
    await work.jobs.create(job(failMarked, { ...indexed, ...spec, successPolicy: { rules: [rule] } }));
    const status = await ended(work, 'Complete');
    expect(status).toMatchObject({ reason: 'SuccessPolicy', ready: 0, terminating: 0 });
    expect(status.active).toBeUndefined();
    expect(status.conditions).toContainEqual(
      expect.objectContaining({ type: 'SuccessCriteriaMet', reason: 'SuccessPolicy' }),
    );
    return status;
  };

  it('[sig-apps] Job with successPolicy should succeeded when all indexes succeeded', async () => {
    const { succeeded, failed } = await bySuccessPolicy('all-succeeded', { succeededCount: 2 }, { completions: 2 }, []);
    expect([succeeded, failed]).toEqual([2, undefined]);
  });

  it('[sig-apps] Job with successPolicy succeededIndexes rule should succeeded even when some indexes remain pending', async () => {
    const rule = { succeededIndexes: '0' };
    const status = await bySuccessPolicy('succeeded-indexes', rule, { completions: 5 }, ['1', '3']);
    expect(status).toMatchObject({ completedIndexes: '0', succeeded: 1 });
  });

  it('[sig-apps] Job with successPolicy succeededCount rule should succeeded even when some indexes remain pending', async () => {
    const spec = { completions: 5, backoffLimit: 2 ** 31 - 1 };
    const status = await bySuccessPolicy('succeeded-count', { succeededCount: 1 }, spec, ['1', '3']);
    expect(status).toMatchObject({ completedIndexes: '0', succeeded: 1 });
  });

  it('[sig-apps] Job should execute all indexes despite some failing when using backoffLimitPerIndex', async () => {
    const work = await WorkloadRequests.in(cluster, 'limit-per-index');
    await work.mark('1', '3');
    await work.jobs.create(job(failMarked, { ...indexed, backoffLimitPerIndex: 1 }));
    expect(await ended(work, 'Failed')).toMatchObject({
      failedIndexes: '1,3',
      completedIndexes: '0,2',
      failed: 4,
      succeeded: 2,
    });
  });

  it('[sig-apps] Job should terminate job execution when the number of failed indexes exceeds maxFailedIndexes', async () => {
    const work = await WorkloadRequests.in(cluster, 'max-failed-indexes');
    const spec = { ...indexed, parallelism: 1, backoffLimitPerIndex: 0, maxFailedIndexes: 0 };
    await work.jobs.create(job(fail, spec));
    expect(await ended(work, 'Failed')).toMatchObject({ failedIndexes: '0', failed: 1 });
  });

  it('[sig-apps] Job should mark indexes as failed when the FailIndex action is matched in podFailurePolicy', async () => {
    const work = await WorkloadRequests.in(cluster, 'fail-index');
    await work.mark('1');
    const rules = [{ action: 'FailIndex', onExitCodes: { operator: 'In', values: [1] } }];
    const spec = { ...indexed, completions: 2, backoffLimitPerIndex: 1, podFailurePolicy: { rules } };
    await work.jobs.create(job(failMarked, spec));
    expect(await ended(work, 'Failed')).toMatchObject({
      failedIndexes: '1',
      completedIndexes: '0',
      failed: 1,
      succeeded: 1,
    });
  });

  it('[sig-apps] Job should run a job to completion when tasks sometimes fail and are locally restarted', async () => {
    const work = await WorkloadRequests.in(cluster, 'local-restarts');
    const failOnce = { 'simulation.orrery.dev/c.crashes': '1' };
    await work.jobs.create(job(succeed, {}, { restartPolicy: 'OnFailure' }, failOnce));
    expect(await ended(work, 'Complete')).toMatchObject({ reason: 'CompletionsReached', succeeded: 4 });
    const restarts = (await podsOf(work)).map(({ status }) => status.containerStatuses[0].restartCount);
    expect(restarts).toEqual([1, 1, 1, 1]);
  });

  it('[sig-apps] Job should delete a job', async () => {
    const work = await WorkloadRequests.in(cluster, 'delete-job');
    await work.jobs.create(job(notTerminate));
    await untilReady(work, 2);
    await work.jobs.delete('e2e', { propagationPolicy: 'Foreground' });
    await eventually(cluster, () => work.jobs.isGone('e2e'));
    expect(await podsOf(work)).toEqual([]);
  });

  it('[sig-apps] Job should adopt matching orphans and release non-matching pods', async () => {
    const work = await WorkloadRequests.in(cluster, 'adopt-job-pods');
    const { metadata: owner } = await work.jobs.create(job(notTerminate));
    await untilReady(work, 2);
    const [pod] = await podsOf(work);
    const name = pod?.metadata.name;
    await work.pods.update(name, ({ metadata }) => {
      delete metadata.ownerReferences;
    });
    await work.until(work.pods, name, ({ metadata }) => metadata.ownerReferences?.[0].uid === owner.uid);
    await work.pods.update(name, ({ metadata }) => {
      delete metadata.labels;
    });
    await work.until(work.pods, name, ({ metadata }) => metadata.ownerReferences === undefined);
  });

  it('[sig-apps] Job should apply changes to a job status', async () => {
    const work = await WorkloadRequests.in(cluster, 'job-status');
    await work.jobs.create(job(notTerminate));
    await untilReady(work, 2);
    const condition = { type: 'CustomConditionType', status: 'True', lastTransitionTime: '2026-01-01T00:00:00Z' };
    const patched = await work.jobs.patch('e2e/status', {
      metadata: { annotations: { patchedstatus: 'true' } },
      status: { conditions: [condition] },
    });
    expect(patched.status.conditions).toMatchObject([condition]);
    expect(patched.metadata.annotations.patchedstatus).toBe('true');
    const lastTransitionTime = '2026-01-02T00:00:00Z';
    const updated = await work.jobs.update('e2e/status', ({ status }) => {
      status.conditions[0].lastTransitionTime = lastTransitionTime;
    });
    expect(updated.status.conditions).toMatchObject([{ ...condition, lastTransitionTime }]);
    expect((await work.jobs.get('e2e/status')).metadata.uid).toBe(patched.metadata.uid);
  });

  it('[sig-apps] Job should manage the lifecycle of a job', async () => {
    const work = await WorkloadRequests.in(cluster, 'job-lifecycle');
    const everywhere = new ResourceRequests(cluster, '/apis/batch/v1/jobs');
    const label = 'labelSelector=e2e-job-label=e2e';
    const { metadata } = await work.jobs.list(label);
    const suspended = job(succeed, { suspend: true });
    await work.jobs.create({ ...suspended, metadata: { ...suspended.metadata, labels: { 'e2e-job-label': 'e2e' } } });
    await work.jobs.strategicPatch('e2e', { metadata: { labels: { e2e: 'patched' } } });
    await work.jobs.update('e2e', (one) => {
      one.spec.suspend = false;
      one.metadata.annotations = { ...one.metadata.annotations, updated: 'true' };
    });
    expect((await everywhere.list(label)).items).toMatchObject([
      { metadata: { labels: { e2e: 'patched' }, annotations: { updated: 'true' } } },
    ]);
    expect(await ended(work, 'Complete')).toMatchObject({ reason: 'CompletionsReached', succeeded: 4 });
    await work.jobs.deleteCollection(`propagationPolicy=Background&${label}`);
    await eventually(cluster, async () => (await everywhere.list(label)).items.length === 0);
    const isDeleted = ({ type }: WatchEvent) => type === 'DELETED';
    const events = await work.jobs.watchedUntil(metadata.resourceVersion, (all) => all.some(isDeleted), label);
    const modified = events.filter(({ type }) => type === 'MODIFIED').map(({ object }) => object.metadata);
    expect(modified).toContainEqual(expect.objectContaining({ labels: { 'e2e-job-label': 'e2e', e2e: 'patched' } }));
    expect(modified).toContainEqual(expect.objectContaining({ annotations: { updated: 'true' } }));
  });
});
