import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import {
  type ApiObject,
  ClusterTrustBundle,
  CSIDriver,
  CSINode,
  type Draft,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  type PodSpec,
  PriorityClass,
  ResourceClaim,
  ResourceSlice,
  type ResourceType,
  Secret,
  StorageVersionMigration,
} from '@orrery/api/objects';
import { conditionOf } from '@orrery/controller';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { driver, named, publishDevice } from './devices.fixture.ts';

let cluster: TestCluster;
const create = <T extends ApiObject>(type: ResourceType<T>, draft: Draft<T>) =>
  cluster.settle(cluster.api.create(type, draft));
const storage = { storage: '1Mi' };
const accessModes = ['ReadWriteOnce'];
const mounting = (claimName: string) => ({ volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] });

/** The pod, a moment after its creation. */
async function runPod(name: string, spec: Partial<PodSpec>): Promise<Pod | undefined> {
  await create(Pod, { metadata: named(name), spec: { containers: [{ name: 'main', image: 'web:1' }], ...spec } });
  await cluster.time.advance('2s');
  return cluster.waitFor(Pod, named(name), () => true);
}

describe.each([
  ['1.36', false],
  ['1.38', true],
])('what 1.37 and 1.38 turn on, in %s: %s', (version, isOn) => {
  beforeAll(async () => {
    cluster = await startQuietCluster({ version, nodes: 2 });
    await publishDevice(cluster);
  });
  afterAll(() => cluster.close());

  it('an empty spread selector counts all pods', async () => {
    const topologyKey = 'kubernetes.io/hostname';
    const constraint = {
      topologyKey,
      maxSkew: 1,
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: {},
      nodeAffinityPolicy: 'Ignore',
    };
    await runPod('first', { nodeName: 'node-1' });
    const pod = await runPod('spread', {
      nodeSelector: { [topologyKey]: 'node-1' },
      topologySpreadConstraints: [constraint],
    });
    expect(pod?.spec.nodeName).toBe(isOn ? undefined : 'node-1');
  });

  it('a claim reports whether it is unused', async () => {
    const unused = async () => {
      await cluster.time.advance('1s');
      const claim = await cluster.settle(cluster.api.get(PersistentVolumeClaim, named('idle')));
      return conditionOf(claim?.status.conditions, 'Unused')?.status;
    };
    await create(PersistentVolumeClaim, {
      metadata: named('idle'),
      spec: { accessModes, storageClassName: 'none', resources: { requests: storage } },
    });
    const before = await unused();
    await runPod('user', mounting('idle'));
    const during = await unused();
    await cluster.settle(
      cluster.api.patch(
        Pod,
        named('user'),
        { type: 'merge', body: { status: { phase: 'Failed' } } },
        { subresource: 'status' },
      ),
    );
    expect([before, during, await unused()].filter(Boolean)).toEqual(isOn ? ['True', 'False', 'True'] : []);
  });

  it('preemption spares a pod whose budget has an empty selector', async () => {
    const containers = [{ name: 'main', image: 'web:1', ports: [{ containerPort: 80, hostPort: 80 }] }];
    for (const value of [1, 2]) await create(PriorityClass, { metadata: { name: `p${value}` }, value });
    await create(PodDisruptionBudget, { metadata: named('all'), spec: { selector: {}, minAvailable: 99 } });
    await create(Pod, {
      metadata: { namespace: 'kube-public', name: 'unguarded' },
      spec: { containers, nodeName: 'node-2', priorityClassName: 'p1' },
    });
    await runPod('guarded', { containers, nodeName: 'node-1' });
    const pod = await runPod('urgent', { containers, priorityClassName: 'p2' });
    expect(pod?.spec.nodeName ?? pod?.status.nominatedNodeName).toBe(isOn ? 'node-2' : 'node-1');
  });

  it('two more sysctls are safe', async () => {
    const sysctls = ['notsent_lowat', 'slow_start_after_idle'].map((name) => ({
      name: `net.ipv4.tcp_${name}`,
      value: '1',
    }));
    const pod = await runPod('tuned', { securityContext: { sysctls } });
    expect(pod?.status).toMatchObject(isOn ? { phase: 'Running' } : { reason: 'SysctlForbidden' });
  });

  it('a pod waits for a node with its CSI driver', async () => {
    const name = 'disk.example.com';
    await create(CSIDriver, { metadata: { name }, spec: { preventPodSchedulingIfMissing: true } });
    await create(PersistentVolume, {
      metadata: { name },
      spec: { accessModes, capacity: storage, csi: { driver: name, volumeHandle: '1' } },
    });
    await create(PersistentVolumeClaim, {
      metadata: named('disk'),
      spec: { accessModes, volumeName: name, resources: { requests: storage } },
    });
    const pod = await runPod('stateful', mounting('disk'));
    expect(/CSI driver is not installed/.test(pod?.status.conditions?.[0]?.message ?? '')).toBe(isOn);
    const body = { spec: { drivers: [{ name, nodeID: '2' }] } };
    await cluster.settle(
      cluster.api.patch(CSINode, { namespace: '', name: 'node-2' }, { type: 'apply', body }, { fieldManager: 'test' }),
    );
    await cluster.waitFor(Pod, named('stateful'), (found) => found?.spec.nodeName === (pod?.spec.nodeName ?? 'node-2'));
  });

  it("one node's incomplete pool does not keep a claim from all devices of another", async () => {
    const pool = { name: 'node-2', generation: 1, resourceSliceCount: 2 };
    await create(ResourceSlice, {
      metadata: { name: 'half' },
      spec: { driver, nodeName: 'node-2', pool, devices: [{ name: 'gpu-0' }] },
    });
    const requests = [{ name: 'gpus', exactly: { deviceClassName: 'gpu', allocationMode: 'All' } }];
    await create(ResourceClaim, { metadata: named('all'), spec: { devices: { requests } } });
    const pod = await runPod('greedy', { resourceClaims: [{ name: 'gpus', resourceClaimName: 'all' }] });
    expect(pod?.spec.nodeName).toBe(isOn ? 'node-1' : undefined);
  });
});

describe('1.37', () => {
  beforeEach(async () => {
    cluster = await startQuietCluster({ version: '1.37' });
  });
  afterEach(() => cluster.close());

  it("publishes the API server's CA", async () => {
    const [bundle] = await cluster.waitForAll(ClusterTrustBundle, (all) => all.length > 0);
    expect(bundle?.spec.trustBundle).toBe(cluster.certificates.authority.certificate);
  });

  it('migrates storage and reports its progress', async () => {
    const messages = new Set<string>();
    (await cluster.informer(StorageVersionMigration)).onChange(({ current }) =>
      messages.add(conditionOf(current?.status.conditions, 'Running')?.message ?? ''),
    );
    for (const name of ['a', 'b']) await create(Secret, { metadata: named(name) });
    await create(StorageVersionMigration, {
      metadata: { name: 'm' },
      spec: { resource: { group: '', resource: 'secrets' } },
    });
    await cluster.waitFor(
      StorageVersionMigration,
      { namespace: '', name: 'm' },
      (found) => conditionOf(found?.status.conditions, 'Succeeded') !== undefined,
    );
    expect([...messages]).toEqual(['', '0 of 2 objects migrated', '2 of 2 objects migrated']);
  });

  it('takes the QoS class from the containers where pod-level resources are empty', async () => {
    const containers = [{ name: 'main', image: 'web:1', resources: { limits: { cpu: '1', memory: '1Gi' } } }];
    expect((await runPod('sized', { containers, resources: {} }))?.status).toMatchObject({
      phase: 'Running',
      qosClass: 'Guaranteed',
    });
  });

  it('still notices a silent node', async () => {
    await cluster.stop('kubelet-node-1');
    await cluster.waitForAll(Node, ([node]) => conditionOf(node?.status.conditions, 'Ready')?.status === 'Unknown');
  });
});
