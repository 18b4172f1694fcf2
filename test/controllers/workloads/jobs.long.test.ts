import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import type { WatchEvent } from '../../support/https-exchange.ts';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { marks, WorkloadRequests } from '../../support/workload-requests.ts';

const succeed = 'exit 0';
const fail = 'exit 65';
/** Goes on until it is stopped, and then counts as failed. */
const keepRunning = 'sleep 86400';
/** Fails in the pods of marked indexes. */
const failMarked = 'test -f /marks/$JOB_COMPLETION_INDEX && exit 65; exit 0';

/** A job of five pods, three at once, whose only container runs `script` in a shell. */
function job(script: string, spec: object = {}, pod: object = {}, annotations: object = {}) {
  const container = {
    name: 'worker',
    image: 'busybox',
    command: ['sh', '-c', script],
    volumeMounts: marks.volumeMounts,
  };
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
  return { metadata: { name: 'render' }, spec: { parallelism: 3, completions: 5, ...spec, template } };
}

describe('jobs', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster({ https: true });
  });
  afterAll(() => cluster.close());

  const indexed = { completionMode: 'Indexed' };
  const podsOf = async (work: WorkloadRequests): Promise<ReadObject[]> =>
    (await work.pods.list('labelSelector=batch.kubernetes.io/job-name=render')).items;
  const untilReady = (work: WorkloadRequests, count: number) =>
    work.until(work.jobs, 'render', ({ status }) => status.ready === count);
  /** Waits for the condition `type`; answers the status, and why it is so. */
  const ended = async (work: WorkloadRequests, type: 'Complete' | 'Failed') => {
    const conditionOf = ({ status }: ReadObject) => status.conditions?.find((one: ReadObject) => one.type === type);
    await work.until(work.jobs, 'render', (one) => conditionOf(one)?.status === 'True');
    const found = await work.jobs.get('render');
    return { ...found.status, reason: conditionOf(found).reason };
  };

  it('fail with the reason PodFailurePolicy when a FailJob rule matches', async () => {
    const work = await WorkloadRequests.in(cluster, 'fail-job');
    const rules = [{ action: 'FailJob', onExitCodes: { operator: 'In', values: [65] } }];
    await work.jobs.create(job(fail, { podFailurePolicy: { rules } }));
    expect((await ended(work, 'Failed')).reason).toBe('PodFailurePolicy');
  });

  it('count no evicted pod as failed under an Ignore rule, even beyond backoffLimit', async () => {
    const work = await WorkloadRequests.in(cluster, 'ignore-disruption');
    const rules = [{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] }];
    const spec = { ...indexed, completions: 3, backoffLimit: 1, podFailurePolicy: { rules } };
    await work.jobs.create(job(`test -f /marks/evicted && exit 0; ${keepRunning}`, spec));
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

  it('give each index one pod, with the number in its annotation and hostname', async () => {
    const work = await WorkloadRequests.in(cluster, 'indexed');
    await work.jobs.create(job(succeed, indexed));
    expect(await ended(work, 'Complete')).toMatchObject({ reason: 'CompletionsReached', succeeded: 5 });
    const indexes = (await podsOf(work)).map(({ metadata, spec }) => [
      metadata.annotations['batch.kubernetes.io/job-completion-index'],
      spec.hostname,
    ]);
    expect(indexes.sort()).toEqual(['0', '1', '2', '3', '4'].map((index) => [index, `render-${index}`]));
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

  it('complete with the reason SuccessPolicy when succeededCount equals completions', async () => {
    const { succeeded, failed } = await bySuccessPolicy('all-succeeded', { succeededCount: 3 }, { completions: 3 }, []);
    expect([succeeded, failed]).toEqual([3, undefined]);
  });

  it('complete as soon as the one required index succeeds, and leave no pod active', async () => {
    const rule = { succeededIndexes: '2' };
    const status = await bySuccessPolicy('succeeded-indexes', rule, { completions: 7 }, ['0', '1']);
    expect(status).toMatchObject({ completedIndexes: '2', succeeded: 1 });
  });

  it('complete as soon as enough indexes succeed, and leave no pod active', async () => {
    const spec = { completions: 4, backoffLimit: 20 };
    const status = await bySuccessPolicy('succeeded-count', { succeededCount: 2 }, spec, ['0', '3']);
    expect(status).toMatchObject({ completedIndexes: '1,2', succeeded: 2 });
  });

  it('retry each failing index up to its own limit, and list failed and completed indexes', async () => {
    const work = await WorkloadRequests.in(cluster, 'limit-per-index');
    await work.mark('0', '4');
    await work.jobs.create(job(failMarked, { ...indexed, backoffLimitPerIndex: 1 }));
    expect(await ended(work, 'Failed')).toMatchObject({
      failedIndexes: '0,4',
      completedIndexes: '1-3',
      failed: 4,
      succeeded: 3,
    });
  });

  it('start no further index after one failure more than maxFailedIndexes', async () => {
    const work = await WorkloadRequests.in(cluster, 'max-failed-indexes');
    const spec = { ...indexed, parallelism: 1, backoffLimitPerIndex: 0, maxFailedIndexes: 0 };
    await work.jobs.create(job(fail, spec));
    expect(await ended(work, 'Failed')).toMatchObject({ failedIndexes: '0', failed: 1 });
  });

  it('do not retry an index whose exit code matches a FailIndex rule', async () => {
    const work = await WorkloadRequests.in(cluster, 'fail-index');
    await work.mark('1');
    const rules = [{ action: 'FailIndex', onExitCodes: { operator: 'In', values: [65] } }];
    const spec = { ...indexed, completions: 3, backoffLimitPerIndex: 4, podFailurePolicy: { rules } };
    await work.jobs.create(job(failMarked, spec));
    expect(await ended(work, 'Failed')).toMatchObject({
      failedIndexes: '1',
      completedIndexes: '0,2',
      failed: 1,
      succeeded: 2,
    });
  });

  it('restart a crashed container in the same pod under OnFailure', async () => {
    const work = await WorkloadRequests.in(cluster, 'local-restarts');
    const oneCrash = { 'simulation.orrery.dev/worker.crashes': '1' };
    await work.jobs.create(job(succeed, {}, { restartPolicy: 'OnFailure' }, oneCrash));
    expect(await ended(work, 'Complete')).toMatchObject({ reason: 'CompletionsReached', succeeded: 5 });
    const restarts = (await podsOf(work)).map(({ status }) => status.containerStatuses[0].restartCount);
    expect(restarts).toEqual([1, 1, 1, 1, 1]);
  });

  it('have no pods left after a Foreground deletion', async () => {
    const work = await WorkloadRequests.in(cluster, 'delete-job');
    await work.jobs.create(job(keepRunning));
    await untilReady(work, 3);
    await work.jobs.delete('render', { propagationPolicy: 'Foreground' });
    await eventually(cluster, () => work.jobs.isGone('render'));
    expect(await podsOf(work)).toEqual([]);
  });

  it('restore a removed ownerReference, and drop it from a pod without labels', async () => {
    const work = await WorkloadRequests.in(cluster, 'adopt-job-pods');
    const { metadata: owner } = await work.jobs.create(job(keepRunning));
    await untilReady(work, 3);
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

  it('store a custom condition and an annotation written to /status', async () => {
    const work = await WorkloadRequests.in(cluster, 'job-status');
    await work.jobs.create(job(keepRunning));
    await untilReady(work, 3);
    const condition = { type: 'Billed', status: 'True', lastTransitionTime: '2026-01-01T00:00:00Z' };
    const patched = await work.jobs.patch('render/status', {
      metadata: { annotations: { invoice: 'A-17' } },
      status: { conditions: [condition] },
    });
    expect(patched.status.conditions).toMatchObject([condition]);
    expect(patched.metadata.annotations.invoice).toBe('A-17');
    const lastTransitionTime = '2026-01-02T00:00:00Z';
    const updated = await work.jobs.update('render/status', ({ status }) => {
      status.conditions[0].lastTransitionTime = lastTransitionTime;
    });
    expect(updated.status.conditions).toMatchObject([{ ...condition, lastTransitionTime }]);
    expect((await work.jobs.get('render/status')).metadata.uid).toBe(patched.metadata.uid);
  });

  it('complete once resumed, and show watchers each edit up to their deletion', async () => {
    const work = await WorkloadRequests.in(cluster, 'job-lifecycle');
    const everywhere = new ResourceRequests(cluster, '/apis/batch/v1/jobs');
    const label = 'labelSelector=team=media';
    const { metadata } = await work.jobs.list(label);
    const suspended = job(succeed, { suspend: true });
    await work.jobs.create({ ...suspended, metadata: { ...suspended.metadata, labels: { team: 'media' } } });
    await work.jobs.strategicPatch('render', { metadata: { labels: { queue: 'night' } } });
    await work.jobs.update('render', (one) => {
      one.spec.suspend = false;
      one.metadata.annotations = { ...one.metadata.annotations, approver: 'mina' };
    });
    expect((await everywhere.list(label)).items).toMatchObject([
      { metadata: { labels: { queue: 'night' }, annotations: { approver: 'mina' } } },
    ]);
    expect(await ended(work, 'Complete')).toMatchObject({ reason: 'CompletionsReached', succeeded: 5 });
    await work.jobs.deleteCollection(`propagationPolicy=Background&${label}`);
    await eventually(cluster, async () => (await everywhere.list(label)).items.length === 0);
    const isDeleted = ({ type }: WatchEvent) => type === 'DELETED';
    const events = await work.jobs.watchedUntil(metadata.resourceVersion, (all) => all.some(isDeleted), label);
    const modified = events.filter(({ type }) => type === 'MODIFIED').map(({ object }) => object.metadata);
    expect(modified).toContainEqual(expect.objectContaining({ labels: { team: 'media', queue: 'night' } }));
    expect(modified).toContainEqual(expect.objectContaining({ annotations: { approver: 'mina' } }));
  });
});
