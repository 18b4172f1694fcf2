import { describe, expect, it, jest } from '@jest/globals';
import { ConfigMap, type Container, Deployment, HorizontalPodAutoscaler, Lease, Node, Pod } from '@orrery/api/objects';
import { conditionOf, done, isPodReady, Reconciler } from '@orrery/controller';
import { startCluster, type TestCluster } from '@orrery/testing';
import { closingAfterEach } from '../support/closing-after-each.ts';
import { exchange, OpenWatch } from '../support/https-exchange.ts';

jest.setTimeout(120_000);

const open = closingAfterEach();
const [second, minute, hour] = [1_000, 60_000, 3_600_000];
const key = (name: string) => ({ namespace: 'default', name });
const leaseKey = (name: string) => ({ namespace: 'kube-node-lease', name });
const shell = (script: string) => ['sh', '-c', script];
const timeOf = (text: string | undefined) => Date.parse(text ?? '');
const endpointOf = ({ apiPort, certificates }: TestCluster) => ({ port: apiPort ?? 0, certificates });

async function runPod(cluster: TestCluster, name: string, more: Partial<Container>, spec: object = {}): Promise<void> {
  await cluster.api.create(Pod, {
    metadata: key(name),
    spec: { containers: [{ name, image: name, ...more }], ...spec },
  });
  await cluster.waitFor(Pod, key(name), (pod) => pod !== undefined && isPodReady(pod));
}

async function renewalsOf(cluster: TestCluster, node: string): Promise<number> {
  return (await cluster.events()).filter((line) => line.includes(`kube-node-lease/${node}`)).length;
}

async function renewedAt(cluster: TestCluster, node: string): Promise<number> {
  return timeOf((await cluster.api.get(Lease, leaseKey(node)))?.spec.renewTime);
}

/** In cluster time; `undefined` while the pod is ready. */
async function unreadySince(cluster: TestCluster, name: string): Promise<number | undefined> {
  const ready = conditionOf((await cluster.api.get(Pod, key(name)))?.status.conditions, 'Ready');
  return ready?.status === 'True' ? undefined : timeOf(ready?.lastTransitionTime);
}

function expectWithin(value: number | undefined, min: number, max: number): void {
  expect(value).toBeGreaterThanOrEqual(min);
  expect(value).toBeLessThanOrEqual(max);
}

describe.each([
  ['real time', { time: 'real' }],
  ['virtual time with skipIdle', { skipIdle: true, settings: { scheduler: { leaderElect: false } } }],
] as const)('a long advance in %s [1 of clocks]', (_, time) => {
  it('skips heartbeats and steady probes, and leaves the cluster as if it had not', async () => {
    const cluster = await open(startCluster({ ...time, addOns: true, https: true }));
    const resources = { limits: { 'ephemeral-storage': '1Gi' } };
    const livenessProbe = { exec: { command: shell('pg_isready -U app') }, periodSeconds: 20 };
    await runPod(cluster, 'web', { readinessProbe: { httpGet: { port: 80 } }, livenessProbe, resources });
    await cluster.clock.advance('24h');

    expect(await renewalsOf(cluster, 'node-1')).toBeLessThan(150);
    const now = cluster.clock.now();
    expectWithin(now - (await renewedAt(cluster, 'node-1')), 0, 20 * second);
    const ready = conditionOf(
      (await cluster.api.get(Node, { namespace: '', name: 'node-1' }))?.status.conditions,
      'Ready',
    );
    expectWithin(now - timeOf(ready?.lastHeartbeatTime), 0, 5 * minute);
    expect(now - timeOf(ready?.lastTransitionTime)).toBeGreaterThanOrEqual(24 * hour);
    expect(await unreadySince(cluster, 'web')).toBeUndefined();

    const { text: metrics } = await exchange(endpointOf(cluster), '/api/v1/nodes/node-1/proxy/metrics/probes');
    const countOf = (name: string, type: string) =>
      Number(new RegExp(`^${name}\\{.*"${type}".*\\} (\\d+)`, 'm').exec(metrics)?.[1]);
    expectWithin(countOf('prober_probe_total', 'Readiness'), 8_638, 8_645);
    expectWithin(countOf('prober_probe_duration_seconds_count', 'Liveness'), 4_318, 4_325);
  });

  it('finds a kubelet that crashes during it silent after the grace period', async () => {
    const cluster = await open(startCluster({ ...time, nodes: 2 }));
    const { host } = await cluster.connect('power-cut');
    const crashAt = cluster.clock.now() + 5 * hour;
    host.timers.after(5 * hour, () => void cluster.crash('kubelet-node-2'));
    await cluster.clock.advance('10h');

    const lastRenewal = await renewedAt(cluster, 'node-2');
    expectWithin(crashAt - lastRenewal, -second, 11 * second);
    const { items } = await cluster.api.list(Node);
    const [healthy, silent] = items.map(({ status }) => conditionOf(status.conditions, 'Ready'));
    expect([healthy?.status, silent?.status]).toEqual(['True', 'Unknown']);
    expectWithin(timeOf(silent?.lastTransitionTime) - lastRenewal, 49 * second, 55 * second);
  });

  it('fails each probe at the time that its script says', async () => {
    const cluster = await open(startCluster({ ...time }));
    const probe = (script: string) => ({ exec: { command: shell(script) }, periodSeconds: 30, failureThreshold: 1 });
    const start = cluster.clock.now();
    const advanceTo = (time: number) => cluster.clock.advance(Math.round(start + time - cluster.clock.now()));

    await runPod(
      cluster,
      'counts',
      {
        readinessProbe: probe('n=$(cat /data/n || echo 0); echo $((n + 1)) > /data/n; test $n -lt 12'),
        command: shell('echo 0 > /data/n; sleep 1000000'),
        volumeMounts: [{ name: 'data', mountPath: '/data' }],
      },
      { volumes: [{ name: 'data', emptyDir: {} }] },
    );
    await advanceTo(10 * minute);
    expectWithin(await unreadySince(cluster, 'counts'), start + 5 * minute, start + 7 * minute);
    await cluster.api.delete(Pod, key('counts'));

    const deadline = Math.round((start + 16 * minute) / second);
    await runPod(cluster, 'expires', { readinessProbe: probe(`test $(date +%s) -lt ${deadline}`) });
    await advanceTo(20 * minute);
    expectWithin(await unreadySince(cluster, 'expires'), deadline * second, (deadline + 35) * second);
    await cluster.api.delete(Pod, key('expires'));

    await runPod(cluster, 'breaks', {
      command: shell('sleep 7200; touch /tmp/broken; sleep 1000000'),
      readinessProbe: probe('test ! -f /tmp/broken'),
    });
    await advanceTo(2 * hour + 25 * minute);
    const brokenAt = start + 2 * hour + 20 * minute;
    expectWithin(await unreadySince(cluster, 'breaks'), brokenAt - second, brokenAt + minute);
  });

  it('lets a slow probe see a ConfigMap that has changed before it', async () => {
    const cluster = await open(startCluster({ ...time }));
    await cluster.api.create(ConfigMap, { metadata: key('flags'), data: { on: '' } });
    const readinessProbe = { exec: { command: ['cat', '/flags/on'] }, periodSeconds: 600, failureThreshold: 1 };
    const volumes = [{ name: 'flags', configMap: { name: 'flags' } }];
    await runPod(
      cluster,
      'slow',
      { readinessProbe, volumeMounts: [{ name: 'flags', mountPath: '/flags' }] },
      { volumes },
    );
    const start = cluster.clock.now();
    await cluster.api.patch(ConfigMap, key('flags'), { type: 'merge', body: { data: { on: null } } });
    await cluster.clock.advance('30m');
    expectWithin(await unreadySince(cluster, 'slow'), start + 9 * minute, start + 11 * minute);
  });

  it('skips the looks of an autoscaler, but not its stabilization window', async () => {
    const cluster = await open(startCluster({ ...time }));
    const labels = { app: 'web' };
    const containers = [{ name: 'web', image: 'web', resources: { requests: { cpu: '100m' } } }];
    const template = { metadata: { labels }, spec: { containers } };
    await cluster.api.create(Deployment, {
      metadata: key('web'),
      spec: { replicas: 2, selector: { matchLabels: labels }, template },
    });
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
    const behavior = { scaleDown: { stabilizationWindowSeconds: 900 } };
    await cluster.api.create(HorizontalPodAutoscaler, {
      metadata: key('web'),
      spec: { scaleTargetRef, maxReplicas: 2, behavior },
    });
    const start = cluster.clock.now();
    await cluster.clock.advance('8h');

    const { status } = (await cluster.api.get(HorizontalPodAutoscaler, key('web'))) ?? {};
    expect(status?.currentReplicas).toBe(1);
    expectWithin(timeOf(status?.lastScaleTime) - start, 14 * minute, 16 * minute);
    expect(await renewalsOf(cluster, 'node-1')).toBeLessThan(200);
  });

  it('skips no heartbeat while a fault is active, or somebody watches them', async () => {
    const cluster = await open(startCluster({ ...time, https: true }));
    const renewalsIn8Minutes = async (): Promise<number> => {
      const before = await renewalsOf(cluster, 'node-1');
      await cluster.clock.advance('8m');
      return (await renewalsOf(cluster, 'node-1')) - before;
    };
    const fault = await cluster.chaos.inject({ kind: 'clock', node: 'node-1', offset: '1s' });
    expect(await renewalsIn8Minutes()).toBeGreaterThan(45);
    await fault.end();

    const watch = await OpenWatch.open(endpointOf(cluster), '/apis/coordination.k8s.io/v1/leases?watch=1');
    expect(await renewalsIn8Minutes()).toBeGreaterThan(45);
    watch.close();
    await cluster.settle();
    expect(await renewalsIn8Minutes()).toBeLessThan(40);

    @Reconciler({ for: Lease })
    class LeaseReconciler {
      reconcile = async () => done();
    }
    await cluster.run(() => new LeaseReconciler());
    expect(await renewalsIn8Minutes()).toBeGreaterThan(45);
  });
});
