import { afterEach, expect, it, jest } from '@jest/globals';
import {
  ControllerRevision,
  DaemonSet,
  Deployment,
  kubernetesVersions,
  Namespace,
  Node,
  Pod,
  ReplicaSet,
  StatefulSet,
} from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { recordWarnings } from './process-warnings.ts';

const namespace = 'shop';
const workloads = { Deployment, StatefulSet, DaemonSet };
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
let cluster: TestCluster;
afterEach(async () => {
  jest.restoreAllMocks();
  await cluster.close();
});

function workload(kind: string) {
  const labels = { app: kind };
  const spec = {
    containers: [{ name: 'main', image: 'web:1', resources: { requests: { cpu: '10m' } } }],
    volumes: [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: claim } } }],
  };
  const claims = kind === 'StatefulSet' && { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { namespace, name: kind.toLowerCase() },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec }, ...claims },
  };
}

async function startShop(version: string): Promise<void> {
  cluster = await startCluster({ skipIdle: true, version, addOns: true });
  await cluster.settle(cluster.api.create(Namespace, { metadata: { name: namespace } }));
  await cluster.apply(Object.keys(workloads).map(workload));
  await cluster.waitForAll(Pod, (all) => all.filter(({ status }) => status.phase === 'Running').length === 3);
  await cluster.time.advance('5s');
}

function statusRequests(): string[] {
  const lines = cluster.metrics('apiserver-1').split('\n');
  return lines.filter((line) => /^apiserver_request_total(?=.*"status").*"(pods|deployments|\w+sets)"/.test(line));
}

it.each(kubernetesVersions)(
  '%s runs and deletes workloads without warnings or needless writes [1 of versions]',
  async (version) => {
    const warnings = recordWarnings();
    await startShop(version);
    const [node] = await cluster.waitForAll(Node, () => true);
    expect(node?.status.nodeInfo?.kubeletVersion).toBe(`v${version}.0-orrery`);

    const before = statusRequests();
    await cluster.stop('controller-manager-1');
    await cluster.start('controller-manager-1');
    await cluster.time.advance('70s');
    expect(before).not.toEqual([]);
    expect(statusRequests()).toEqual(before);

    await cluster.settle(cluster.api.delete(Namespace, { namespace: '', name: namespace }));
    await cluster.waitFor(Namespace, { namespace: '', name: namespace }, (found) => found === undefined);
    expect(cluster.log.lines.filter(({ level }) => level === 'warn' || level === 'error')).toEqual([]);
    expect(warnings.mock.calls.filter((call) => `${call}`.includes('UnknownField'))).toEqual([]);
  },
);

it('rolls no workload on its way through all versions, also after an unrelated edit [long]', async () => {
  const uids = async () => {
    const lists = [cluster.api.list(Pod), cluster.api.list(ReplicaSet), cluster.api.list(ControllerRevision)];
    return (await cluster.settle(Promise.all(lists))).flatMap(({ items }) => items.map(({ metadata }) => metadata.uid));
  };
  const [oldest, ...later] = kubernetesVersions;
  await startShop(oldest);
  const before = await uids();
  for (const [index, version] of later.entries()) {
    const startTime = new Date(cluster.time.now()).toISOString();
    await cluster.close();
    cluster = await startCluster({
      skipIdle: true,
      version,
      addOns: true,
      disks: cluster.disks,
      seed: index + 2,
      startTime,
    });
    const edit = { type: 'merge', body: { spec: { minReadySeconds: index + 1 } } } as const;
    for (const [kind, type] of Object.entries(workloads)) {
      const key = { namespace, name: kind.toLowerCase() };
      const { metadata } = await cluster.settle(cluster.api.patch(type as typeof Deployment, key, edit));
      await cluster.waitFor(
        type as typeof Deployment,
        key,
        (found) => found?.status.observedGeneration === metadata.generation,
      );
    }
    await cluster.time.advance('10s');
    expect([version, await uids()]).toEqual([version, before]);
  }
});
