/** @ordered */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { CronJob, Deployment, Job, Node, Pod, PriorityClass } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { metricValues } from './metric-values.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster.close());

const valuesOf = (unit: string) => metricValues(cluster.metrics(unit));
const key = (name: string) => ({ namespace: 'default', name });
const pod = (name: string, cpu: string, spec: Partial<Pod['spec']> = {}) => ({
  metadata: key(name),
  spec: { containers: [{ name: 'main', image: 'pause', resources: { requests: { cpu } } }], ...spec },
});
const isBound = (found: Pod | undefined) => Boolean(found?.spec.nodeName);
const isRefused = (found: Pod | undefined) =>
  found?.status?.conditions?.some(({ type, status }) => type === 'PodScheduled' && status === 'False') === true;

describe('the metrics of the scheduler', () => {
  const profile = 'profile="default-scheduler"';

  it('count pods that are bound, turned down, kept back and make room for others', async () => {
    const { api } = cluster;
    const important = { metadata: { name: 'important' }, value: 1_000, globalDefault: false };
    await cluster.settle(api.create(PriorityClass, important));
    await cluster.settle(api.create(Pod, pod('small', '10m')));
    await cluster.waitFor(Pod, key('small'), isBound);
    await cluster.settle(api.create(Pod, pod('huge', '100000')));
    await cluster.settle(api.create(Pod, pod('gated', '10m', { schedulingGates: [{ name: 'example.com/quota' }] })));
    await cluster.waitFor(Pod, key('huge'), isRefused);
    const values = valuesOf('scheduler-1');
    expect(values.get(`scheduler_schedule_attempts_total{result="scheduled",${profile}}`)).toBe(1);
    expect(values.get(`scheduler_schedule_attempts_total{result="unschedulable",${profile}}`)).toBe(1);
    expect(values.get(`scheduler_scheduling_attempt_duration_seconds_count{result="scheduled",${profile}}`)).toBe(1);
    expect(values.get('scheduler_pod_scheduling_sli_duration_seconds_count{attempts="1"}')).toBe(1);
    expect(values.get('scheduler_pod_scheduling_attempts_count')).toBe(1);
    expect(values.get('scheduler_scheduling_algorithm_duration_seconds_count')).toBe(2);
    expect(values.get('scheduler_pending_pods{queue="unschedulable"}')).toBe(1);
    expect(values.get('scheduler_pending_pods{queue="gated"}')).toBe(1);
    expect(values.get('scheduler_queue_incoming_pods_total{queue="active",event="UnschedulablePodAdd"}')).toBe(2);
    expect(values.get('scheduler_preemption_attempts_total')).toBe(1);
    expect(values.get('scheduler_preemption_victims_count')).toBe(0);
    const extensionPoint = (point: string, status: string) =>
      values.get(
        `scheduler_framework_extension_point_duration_seconds_count{extension_point="${point}",status="${status}",${profile}}`,
      );
    expect([extensionPoint('PreFilter', 'Success'), extensionPoint('Filter', 'Success')]).toEqual([2, 1]);
    expect([extensionPoint('PostFilter', 'Unschedulable'), extensionPoint('Bind', 'Success')]).toEqual([1, 1]);
    expect(values.get(`scheduler_unschedulable_pods{plugin="NodeResourcesFit",${profile}}`)).toBe(1);
    expect(values.get(`scheduler_unschedulable_pods{plugin="SchedulingGates",${profile}}`)).toBe(1);
    expect(values.get('leader_election_master_status{name="kube-scheduler"}')).toBe(1);
    expect(values.get('rest_client_requests_total{code="201",method="POST",host="apiserver"}')).toBeGreaterThan(0);
  });

  it('time a pod from when its gate opens', async () => {
    await cluster.time.advance('30s');
    const body = { spec: { schedulingGates: [] } };
    await cluster.settle(cluster.api.patch(Pod, key('gated'), { type: 'merge', body }));
    await cluster.waitFor(Pod, key('gated'), isBound);
    const values = valuesOf('scheduler-1');
    expect(values.get('scheduler_pending_pods{queue="gated"}')).toBe(0);
    expect(values.get('scheduler_pod_scheduling_sli_duration_seconds_sum{attempts="1"}')).toBeLessThan(10);
  });

  it('count the victims of a preemption', async () => {
    const node =
      1_000 * Number((await cluster.settle(cluster.raw.get('/api/v1/nodes/node-1'))).body.status.capacity.cpu);
    await cluster.settle(cluster.api.create(Pod, pod('victim', `${node - 100}m`)));
    await cluster.waitFor(Pod, key('victim'), isBound);
    const preemptor = pod('preemptor', `${node - 100}m`, { priorityClassName: 'important' });
    await cluster.settle(cluster.api.create(Pod, preemptor));
    await cluster.waitFor(Pod, key('preemptor'), isBound);
    const values = valuesOf('scheduler-1');
    expect(values.get('scheduler_preemption_victims_sum')).toBe(1);
    expect(values.get('scheduler_pod_scheduling_sli_duration_seconds_count{attempts="2"}')).toBe(1);
  });
});

describe('the metrics of the controller manager', () => {
  it('count what goes through the queue of each controller, under the names of its queue', async () => {
    const before = valuesOf('controller-manager-1');
    const labels = { app: 'web' };
    const template = { metadata: { labels }, spec: pod('', '1m').spec };
    const spec = { replicas: 1, selector: { matchLabels: labels }, template };
    await cluster.settle(cluster.api.create(Deployment, { metadata: key('web'), spec } as never));
    await cluster.waitFor(Deployment, key('web'), (found) => found?.status?.readyReplicas === 1);
    const after = valuesOf('controller-manager-1');
    const queue = '{name="deployment",controller="deployment-controller"}';
    const grown = (name: string) => (after.get(`${name}${queue}`) ?? 0) - (before.get(`${name}${queue}`) ?? 0);
    expect(grown('workqueue_adds_total')).toBeGreaterThan(1);
    expect(grown('workqueue_queue_duration_seconds_count')).toBe(grown('workqueue_adds_total'));
    expect(after.get(`workqueue_depth${queue}`)).toBe(0);
    expect(after.get('leader_election_master_status{name="kube-controller-manager"}')).toBe(1);
    const manager = 'manager="kube-controller-manager"';
    expect(after.get(`running_managed_controllers{name="deployment-controller",${manager}}`)).toBe(1);
    expect(after.get('rest_client_requests_total{code="201",method="POST",host="apiserver"}')).toBeGreaterThan(0);
  });

  it('count Jobs, their pods and how late a CronJob has started them', async () => {
    const template = { spec: { ...pod('', '1m').spec, restartPolicy: 'Never' } };
    const jobTemplate = { spec: { template } };
    const spec = { schedule: '* * * * *', jobTemplate, successfulJobsHistoryLimit: 9 };
    await cluster.settle(cluster.api.create(CronJob, { metadata: key('tick'), spec } as never));
    const jobs = await cluster.waitForAll(Job, (found) => found.length > 0);
    const { name } = jobs[0]?.metadata ?? { name: '' };
    await cluster.waitForAll(Pod, (pods) => pods.some(({ metadata }) => metadata.name.startsWith(name)));
    const values = valuesOf('controller-manager-1');
    expect(values.get('cronjob_controller_job_creation_skew_duration_seconds_count')).toBe(1);
    expect(values.get('cronjob_controller_job_creation_skew_duration_seconds_sum')).toBeLessThan(1);
    const created = 'completion_mode="NonIndexed",result="success",action="pods_created"';
    expect(values.get(`job_controller_job_syncs_total{${created}}`)).toBe(1);
  });

  it('count nodes whose pods have to go', async () => {
    const evictions = () => valuesOf('controller-manager-1').get('node_collector_evictions_total{zone=""}') ?? 0;
    const before = evictions();
    // Not the only node, whose failure would be a full outage.
    await cluster.settle(cluster.api.create(Node, { metadata: { name: 'silent' }, spec: {} }));
    await cluster.waitFor(Node, { namespace: '', name: 'silent' }, (node) =>
      (node?.spec.taints ?? []).some(({ effect }) => effect === 'NoExecute'),
    );
    expect(evictions() - before).toBe(1);
  });
});
