import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type Draft, Event, Job, Pod, ServiceAccount } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const key = { namespace: 'default', name: 'sum' };

/** A job whose only container does what `script` says: see the container runtime's README. */
function job(spec: Partial<Job['spec']>, script: Record<string, string> = { 'exit-after': '1s' }): Draft<Job> {
  const annotations = Object.fromEntries(
    Object.entries(script).map(([name, value]) => [`simulation.orrery.dev/main.${name}`, value]),
  );
  const containers = [{ name: 'main', image: 'sum:1' }];
  const template = { metadata: { annotations }, spec: { restartPolicy: 'Never', containers, ...spec.template?.spec } };
  return { metadata: key, spec: { ...spec, template } as Job['spec'] };
}

describe('jobs', () => {
  let cluster: TestCluster;
  beforeEach(async () => {
    cluster = await startQuietCluster({ patience: '40s' });
    const account = { namespace: 'default', name: 'default' };
    await cluster.waitFor(ServiceAccount, account, (found) => found !== undefined);
  });
  afterEach(() => cluster.close());

  const create = (draft: Draft<Job>) => cluster.settle(cluster.api.create(Job, draft));
  const current = () => cluster.settle(cluster.api.get(Job, key));
  const pods = async () => (await cluster.settle(cluster.api.list(Pod, { namespace: 'default' }))).items;
  const reasons = async () => {
    const { items } = await cluster.settle(cluster.api.list(Event, { namespace: 'default' }));
    return items.filter(({ involvedObject }) => involvedObject.kind === 'Job').map(({ reason }) => reason);
  };
  const ended = async () => {
    const isOver = (found: Job | undefined) =>
      found?.status.conditions?.some(({ type, status }) => /^(Complete|Failed)$/.test(type) && status === 'True');
    return (await cluster.waitFor(Job, key, (found) => isOver(found) ?? false))?.status;
  };
  const whyEnded = async () => (await ended())?.conditions?.map(({ type, reason }) => [type, reason]);

  it('runs as many pods as it is told to at once, until enough have succeeded', async () => {
    await create(job({ completions: 5, parallelism: 2 }));
    await cluster.waitFor(Job, key, (found) => found?.status.active === 2);
    const status = await ended();
    expect(status).toMatchObject({ succeeded: 5, ready: 0, terminating: 0, uncountedTerminatedPods: {} });
    expect(status).not.toHaveProperty('active');
    expect(status?.completionTime).toBeDefined();
    expect(await whyEnded()).toEqual([
      ['SuccessCriteriaMet', 'CompletionsReached'],
      ['Complete', 'CompletionsReached'],
    ]);
    expect(await pods()).toHaveLength(5);
    expect((await reasons()).sort()).toEqual(['Completed', ...Array(5).fill('SuccessfulCreate')]);
  });

  it('ends where nothing is known of the program, as a Job is meant to', async () => {
    await cluster.simulate({ match: { image: 'sum' }, allowSimulated: true });
    await create(job({}, {}));
    expect(await ended()).toMatchObject({ succeeded: 1 });
  });

  it('tries again after a pause that doubles, and gives up at the limit', async () => {
    const begin = cluster.time.now();
    await create(job({ backoffLimit: 2 }, { 'exit-code': '3' }));
    expect(await whyEnded()).toEqual([
      ['FailureTarget', 'BackoffLimitExceeded'],
      ['Failed', 'BackoffLimitExceeded'],
    ]);
    expect((await current())?.status.failed).toBe(3);
    expect(cluster.time.now() - begin).toBeGreaterThan(29_000);
    expect(cluster.time.now() - begin).toBeLessThan(31_000);
    expect(await pods()).toHaveLength(3);
  });

  it('gives each pod of an indexed job its index', async () => {
    await create(job({ completionMode: 'Indexed', completions: 4, parallelism: 4 }));
    expect(await ended()).toMatchObject({ succeeded: 4, completedIndexes: '0-3' });
    const all = await pods();
    expect(all.map(({ spec }) => spec.hostname).sort()).toEqual(['sum-0', 'sum-1', 'sum-2', 'sum-3']);
    for (const { metadata, spec } of all) {
      const index = metadata.annotations?.['batch.kubernetes.io/job-completion-index'];
      expect(metadata.labels?.['batch.kubernetes.io/job-completion-index']).toBe(index);
      expect(metadata.generateName).toBe(`sum-${index}-`);
      expect(spec.containers[0]?.env?.map(({ name }) => name)).toEqual(['JOB_COMPLETION_INDEX']);
    }
  });

  it('tries each index as often as it may, and the others go on', async () => {
    const spec = { completionMode: 'Indexed', completions: 2, parallelism: 2, backoffLimitPerIndex: 1 };
    await create(job(spec, { 'exit-code': '3' }));
    expect(await whyEnded()).toEqual([
      ['FailureTarget', 'FailedIndexes'],
      ['Failed', 'FailedIndexes'],
    ]);
    expect((await current())?.status).toMatchObject({ failed: 4, failedIndexes: '0,1' });
    const failures = (await pods()).map(
      ({ metadata }) => metadata.annotations?.['batch.kubernetes.io/job-index-failure-count'],
    );
    expect(failures.sort()).toEqual(['0', '0', '1', '1']);
  });

  it('does as its policy says of an exit code', async () => {
    const rule = { action: 'FailJob', onExitCodes: { operator: 'In', values: [42] } };
    await create(job({ backoffLimit: 6, podFailurePolicy: { rules: [rule] } }, { 'exit-code': '42' }));
    const conditions = (await ended())?.conditions;
    const [pod] = await pods();
    const message = `Container main for pod default/${pod?.metadata.name} failed with exit code 42 matching FailJob rule at index 0`;
    expect(conditions).toMatchObject([
      { type: 'FailureTarget', reason: 'PodFailurePolicy', message },
      { type: 'Failed', reason: 'PodFailurePolicy', message },
    ]);
  });

  it('does not count pods that were evicted where its policy ignores disruptions', async () => {
    const rule = { action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget' }] };
    // A program that is stopped fails; an image's own is taken to end well.
    const template = { spec: { containers: [{ name: 'main', image: 'sum:1', command: ['sleep', '3600'] }] } };
    const spec = { backoffLimit: 0, podFailurePolicy: { rules: [rule] }, template };
    await create(job(spec, { 'exit-after': '20s' }));
    const [pod] = await cluster.waitForAll(Pod, (all) => all[0]?.status.phase === 'Running');
    const podKey = { namespace: 'default', name: pod?.metadata.name ?? '' };
    await cluster.settle(cluster.api.createSubresource(Pod, podKey, 'eviction', { metadata: podKey }));
    await cluster.waitForAll(Pod, (all) => all.length === 1 && all[0]?.metadata.name !== podKey.name);
    const status = await ended();
    expect(status).toMatchObject({ succeeded: 1 });
    expect(status).not.toHaveProperty('failed');
  });

  it('succeeds early where its policy is content, and stops the rest', async () => {
    const successPolicy = { rules: [{ succeededIndexes: '0' }] };
    const spec = { completionMode: 'Indexed', completions: 2, parallelism: 1, successPolicy };
    await create(job(spec));
    expect(await whyEnded()).toEqual([
      ['SuccessCriteriaMet', 'SuccessPolicy'],
      ['Complete', 'SuccessPolicy'],
    ]);
    expect((await current())?.status).toMatchObject({ succeeded: 1, completedIndexes: '0' });
  });

  it('stops at its deadline', async () => {
    await create(job({ activeDeadlineSeconds: 5 }, { 'exit-after': '1h' }));
    expect(await whyEnded()).toEqual([
      ['FailureTarget', 'DeadlineExceeded'],
      ['Failed', 'DeadlineExceeded'],
    ]);
    await cluster.waitForAll(Pod, (all) => all.length === 0);
  });

  it('rests while it is suspended, and starts anew', async () => {
    await create(job({ suspend: true }));
    await cluster.waitFor(Job, key, (found) => found?.status.conditions?.[0]?.type === 'Suspended');
    expect(await pods()).toEqual([]);
    expect((await current())?.status.startTime).toBeUndefined();

    await cluster.settle(cluster.api.patch(Job, key, { type: 'merge', body: { spec: { suspend: false } } }));
    expect(await ended()).toMatchObject({ succeeded: 1 });
    expect((await reasons()).sort()).toEqual(['Completed', 'Resumed', 'SuccessfulCreate', 'Suspended']);
  });

  it('replaces a pod that is deleted before it has a node, also where only failed pods are replaced', async () => {
    const template = { spec: { nodeSelector: { no: 'where' }, containers: [{ name: 'main', image: 'sum:1' }] } };
    await create(job({ podReplacementPolicy: 'Failed', template }));
    const [pod] = await cluster.waitForAll(Pod, (all) => all.length === 1);
    const name = pod?.metadata.name ?? '';
    await cluster.settle(cluster.api.delete(Pod, { namespace: 'default', name }));
    await cluster.waitForAll(Pod, (all) => all.length === 1 && all[0]?.metadata.name !== name);
  });

  it('ends where it is made smaller while it is suspended', async () => {
    const template = { spec: { containers: [{ name: 'main', image: 'sum:1', command: ['sh', '-c', 'sleep 5'] }] } };
    await create(job({ completionMode: 'Indexed', completions: 4, parallelism: 2, template }, {}));
    await cluster.waitFor(Job, key, (found) => found?.status.succeeded === 2);
    const patch = (spec: object) => cluster.settle(cluster.api.patch(Job, key, { type: 'merge', body: { spec } }));
    await patch({ suspend: true });
    await cluster.waitFor(Job, key, (found) => found?.status.active === undefined);
    await patch({ completions: 2, parallelism: 2 });
    expect((await whyEnded())?.slice(-1)).toEqual([['Complete', 'CompletionsReached']]);
  });

  it('lets its pods go when it is deleted, also those that it leaves behind', async () => {
    for (const propagationPolicy of ['Background', 'Orphan'] as const) {
      await create(job({ parallelism: 2, completions: 2 }, { 'exit-after': '1h' }));
      await cluster.waitFor(Job, key, (found) => found?.status.ready === 2);
      await cluster.settle(cluster.api.delete(Job, key, { propagationPolicy }));
      const left = propagationPolicy === 'Orphan' ? 2 : 0;
      await cluster.waitForAll(
        Pod,
        (all) => all.length === left && all.every(({ metadata }) => (metadata.finalizers ?? []).length === 0),
      );
    }
  });

  it('leaves a job alone that another controller manages', async () => {
    await create(job({ managedBy: 'example.com/queue' }));
    await cluster.time.advance(5000);
    expect(await pods()).toEqual([]);
    expect((await current())?.status).toEqual({});
  });
});
