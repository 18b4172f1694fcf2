import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { ConfigMap, PersistentVolumeClaim, Pod, Service } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { metricValues } from './metric-values.ts';

let cluster: TestCluster;

beforeEach(async () => {
  cluster = await startCluster({ storageReplicas: 3, addOns: true, volumeProvisioner: true, recorder: true });
});
afterEach(() => cluster.close());

const key = (name: string) => ({ namespace: 'default', name });
const unitOf = (service: string) => cluster.units.find((unit) => unit.startsWith(service)) ?? service;
const metricOf = (service: string, series: string) => metricValues(cluster.metrics(unitOf(service))).get(series);
const ofMembers = (series: string) => [1, 2, 3].map((member) => metricOf(`storage-${member}`, series) ?? 0);
const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
const isRunning = (pod: Pod | undefined) => pod?.status.phase === 'Running';

function createPod(name: string, volumes: NonNullable<Pod['spec']['volumes']> = []) {
  const volumeMounts = volumes.map((volume) => ({ name: volume.name, mountPath: `/${volume.name}` }));
  const spec = { containers: [{ name: 'main', image: 'pause', volumeMounts }], volumes };
  return cluster.settle(cluster.api.create(Pod, { metadata: key(name), spec }));
}

/** By how much each series grows during `work`. */
async function growth(service: string, series: readonly string[], work: () => Promise<unknown>): Promise<number[]> {
  const before = series.map((one) => metricOf(service, one) ?? 0);
  await work();
  return series.map((one, index) => (metricOf(service, one) ?? 0) - (before[index] ?? 0));
}

describe('every service', () => {
  it('reports its health, its process and its bus, and no series twice', () => {
    for (const unit of cluster.units) {
      const text = cluster.metrics(unit);
      const values = metricValues(text);
      const common = ['orrery_service_healthy', 'orrery_bus_reconnects_total'].map((series) => values.get(series));
      expect([unit, ...common]).toEqual([unit, 1, 0]);
      expect(values.get('process_resident_memory_bytes')).toBeGreaterThan(0);
      const families = text.match(/^# TYPE \S+/gm) ?? [];
      expect(new Set(families).size).toBe(families.length);
      expect(values.size).toBe(text.match(/^[^#\n]/gm)?.length);
    }
  });

  it("has the bus's series on the API server's own /metrics", async () => {
    const { text } = await cluster.settle(cluster.raw.get('/metrics'));
    expect(text).toMatch(/^orrery_bus_requests_total\{topic="kv",result="ok"\} [1-9]/m);
  });
});

describe('the kubelet', () => {
  it('times the start of a pod from when it first saw it, and counts its volumes', async () => {
    const volumes = (state: string) =>
      metricOf(
        'kubelet',
        `volume_manager_total_volumes{plugin_name="kubernetes.io/configmap",state="${state}_state_of_world"}`,
      );
    const mount = 'volume_plugin="kubernetes.io/configmap",operation_name="volume_mount"';
    const series = [
      'kubelet_pod_start_duration_seconds_count',
      'kubelet_pod_worker_duration_seconds_count{operation_type="create"}',
      'kubelet_runtime_operations_duration_seconds_count{operation_type="run_podsandbox"}',
      `storage_operation_duration_seconds_count{${mount},status="success"}`,
      'kubelet_running_pods',
      'kubelet_running_containers{container_state="running"}',
    ];
    const grown = await growth('kubelet', series, async () => {
      await createPod('late', [{ name: 'settings', configMap: { name: 'settings' } }]);
      await cluster.time.advance('7s');
      expect([volumes('desired'), volumes('actual')]).toEqual([1, 0]);
      expect(metricOf('kubelet', `storage_operation_errors_total{${mount}}`)).toBeGreaterThan(0);
      await cluster.settle(cluster.api.create(ConfigMap, { metadata: key('settings') }));
      await cluster.waitFor(Pod, key('late'), isRunning);
    });
    expect(grown).toEqual([1, 1, 1, 1, 1, 1]);
    expect([volumes('desired'), volumes('actual')]).toEqual([1, 1]);
    expect(metricOf('kubelet', 'kubelet_pod_start_duration_seconds_sum')).toBeGreaterThan(6.9);
    const started = 'orrery_runtime_request_duration_seconds_count{method="StartContainer",result="success"}';
    expect(metricOf('container-runtime', started)).toBe(1);

    await cluster.settle(cluster.api.delete(Pod, key('late')));
    await cluster.waitFor(Pod, key('late'), (pod) => pod === undefined);
    const unmount = mount.replace('volume_mount', 'volume_unmount');
    expect(metricOf('kubelet', `storage_operation_duration_seconds_count{${unmount},status="success"}`)).toBe(1);
    expect([volumes('desired'), metricOf('kubelet', 'kubelet_running_pods')]).toEqual([undefined, 0]);
  });
});

describe('add-ons [long]', () => {
  it('count the calls of the CSI driver', async () => {
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
    await cluster.settle(cluster.api.create(PersistentVolumeClaim, { metadata: key('data'), spec }));
    await createPod('stateful', [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }]);
    await cluster.waitFor(Pod, key('stateful'), isRunning);
    const text = cluster.metrics(unitOf('volume-provisioner'));
    expect(text).toMatch(/^csi_sidecar_operations_seconds_count.*"\/csi.v1.Controller\/CreateVolume".*"OK"\} 1$/m);
    expect(text).toMatch(/^workqueue_adds_total\{.*\} [1-9]/m);
  });

  it('count the calls of the cloud', async () => {
    const spec = { type: 'LoadBalancer', ports: [{ port: 80 }] };
    await cluster.settle(cluster.api.create(Service, { metadata: key('balanced'), spec }));
    await cluster.waitFor(Service, key('balanced'), (found) => Boolean(found?.status.loadBalancer?.ingress?.length));
    const calls = 'orrery_cloud_request_duration_seconds_count{operation="ensure_load_balancer",result="success"}';
    expect(metricOf('cloud-controller-manager', calls)).toBeGreaterThan(0);
  });
});

describe('storage', () => {
  it("counts the API server's requests as etcd's calls, and what each member applies", async () => {
    const txn = 'grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Txn"';
    const series = [`grpc_server_handled_total{${txn},grpc_code="OK"}`, `grpc_server_handling_seconds_count{${txn}}`];
    const read = () => series.map((one) => sum(ofMembers(one)));
    const before = read();
    await cluster.settle(cluster.api.create(ConfigMap, { metadata: key('counted') }));
    const [handled = 0, timed] = read().map((value, index) => value - (before[index] ?? 0));
    expect(handled).toBeGreaterThan(0);
    expect(timed).toBe(handled);
    expect(Math.min(...ofMembers('etcd_disk_backend_commit_duration_seconds_count'))).toBeGreaterThan(10);
    expect(sum(ofMembers('etcd_network_peer_sent_bytes_total{To="storage-2"}'))).toBeGreaterThan(0);
  });

  it('measures the round trip to a member that is slow to reach [long]', async () => {
    const series = ['sum', 'count'].map((part) => `etcd_network_peer_round_trip_time_seconds_${part}{To="storage-2"}`);
    const fault = await cluster.chaos.inject({ kind: 'delay', instance: 'storage-2', delay: '100ms', duration: '25s' });
    const [seconds = 0, count = 0] = await growth('storage-1', series, () => fault.over());
    expect(count).toBeGreaterThanOrEqual(2);
    expect(seconds / count).toBeGreaterThanOrEqual(0.1);
  });
});

describe('the bus', () => {
  it('shows that all consumers have reached the end of the registry log', async () => {
    const { metadata } = await cluster.settle(cluster.api.create(ConfigMap, { metadata: key('newest') }));
    await cluster.time.advance('100ms');
    const appended = Math.max(...ofMembers('orrery_registry_log_appended_revision'));
    expect(appended).toBeGreaterThanOrEqual(Number(metadata.resourceVersion));
    for (const service of ['scheduler', 'kubelet', 'recorder'])
      expect(metricOf(service, 'orrery_registry_log_consumed_revision')).toBe(appended);
    expect(metricOf('recorder', 'orrery_recorder_revision')).toBe(appended);
  });

  it('shows how late a lagging consumer is, and the fault that makes it so [long]', async () => {
    const delivery = 'orrery_registry_log_delivery_duration_seconds';
    const late = () =>
      (metricOf('scheduler', `${delivery}_count`) ?? 0) -
      (metricOf('scheduler', `${delivery}_bucket{le="2.048"}`) ?? 0);
    const ofFault = (name: string) => metricOf('scheduler', `orrery_chaos_${name}{kind="watch-lag"}`);
    expect(late()).toBe(0);
    const fault = await cluster.chaos.inject({ kind: 'watch-lag', service: 'scheduler', delay: '3s' });
    await createPod('delayed');
    await cluster.waitFor(Pod, key('delayed'), isRunning);
    expect(late()).toBeGreaterThan(0);
    expect([ofFault('faults_active'), ofFault('faults_total')]).toEqual([1, 1]);
    const [round] = await fault.end();
    expect([ofFault('faults_active'), ofFault('fault_strikes_total')]).toEqual([0, round?.strikes]);
  });

  it('counts a consumer whose position has expired [long]', async () => {
    const fault = await cluster.chaos.inject({ kind: 'watch-expire', service: 'scheduler', resource: 'pods' });
    await createPod('relisted');
    await cluster.time.advance('5s');
    await fault.end();
    expect(metricOf('scheduler', 'orrery_registry_log_consumer_errors_total{reason="expired"}')).toBeGreaterThan(0);
  });

  it('counts requests that time out, and reconnects [long]', async () => {
    // Its exit gives the kubelet a status to report while it is cut off.
    await cluster.simulate({ match: { image: 'pause' }, exitAfter: '5s' });
    await createPod('exiting');
    await cluster.waitFor(Pod, key('exiting'), isRunning);
    const fault = await cluster.chaos.inject({ kind: 'cut', service: 'kubelet', duration: '90s' });
    await fault.over();
    expect(metricOf('kubelet', 'orrery_bus_requests_total{topic="api",result="timeout"}')).toBeGreaterThan(0);
    await cluster.crashBroker();
    await cluster.startBroker();
    await cluster.time.advance('5s');
    expect(metricOf('kubelet', 'orrery_bus_reconnects_total')).toBe(1);
  });
});

describe('an experiment', () => {
  let own: TestCluster;
  beforeAll(async () => {
    own = await startCluster();
  });
  afterAll(() => own.close());

  it('shows its phase, probes and verdict on the API server', async () => {
    const values = () => metricValues(own.metrics('apiserver-1'));
    const phase = (name: string) => values().get(`orrery_chaos_experiment_phase{experiment="slow",phase="${name}"}`);
    const faults = [{ kind: 'delay', service: 'scheduler', duration: '20s' } as const];
    const spec = { question: 'Do the nodes stay ready?', faults, probes: [{ kind: 'nodes' } as const] };
    let during: unknown;
    own.time.after(12_000, () => {
      during = [phase('Running'), values().get('orrery_chaos_experiment_probes{experiment="slow",state="ok"}')];
    });
    const { verdict } = await own.chaos.run({ metadata: { name: 'slow' }, spec });
    expect(during).toEqual([1, 1]);
    expect([verdict, phase('Running'), phase('Passed')]).toEqual(['Passed', undefined, 1]);
    expect(values().get('orrery_chaos_experiment_runs_total{verdict="Passed"}')).toBe(1);
    expect(values().get('orrery_chaos_experiment_duration_seconds{experiment="slow"}')).toBeGreaterThan(20);
  });
});

it('a kubelet lists the runtime every five minutes, beside its events [long]', async () => {
  const own = await startCluster({ services: ['storage', 'apiserver', 'container-runtime', 'kubelet'] });
  await own.time.advance('10m30s');
  const values = metricValues(own.metrics('kubelet-node-1'));
  await own.close();
  expect(values.get('kubelet_pleg_relist_duration_seconds_count')).toBe(2);
  expect(values.get('kubelet_pleg_relist_interval_seconds_sum')).toBeCloseTo(300);
});
