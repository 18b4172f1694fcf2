import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  ControllerRevision,
  type Draft,
  Event,
  PersistentVolumeClaim,
  Pod,
  ServiceAccount,
  StatefulSet,
} from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const key = { namespace: 'default', name: 'web' };
const labels = { app: 'web' };

function web(spec: Partial<StatefulSet['spec']> = {}, script: Record<string, string> = {}): Draft<StatefulSet> {
  const annotations = Object.fromEntries(
    Object.entries(script).map(([k, v]) => [`simulation.orrery.dev/main.${k}`, v]),
  );
  return {
    metadata: key,
    spec: {
      replicas: 3,
      serviceName: 'web',
      selector: { matchLabels: labels },
      template: {
        metadata: { labels, annotations } as never,
        spec: { containers: [{ name: 'main', image: 'web:1' }] },
      },
      ...spec,
    },
  };
}

it('deletes a PVC with its StatefulSet before the controller has seen the PVC', async () => {
  const cluster = await startQuietCluster({ volumeProvisioner: true });
  try {
    await cluster.chaos.inject({
      kind: 'watch-lag',
      service: 'controller-manager',
      resource: 'persistentvolumeclaims',
      delay: '10s',
      duration: '20s',
    });
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec }] as StatefulSet['spec']['volumeClaimTemplates'];
    const set = web({
      replicas: 1,
      volumeClaimTemplates,
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' },
    });
    const claims = async () => (await cluster.settle(cluster.api.list(PersistentVolumeClaim))).items;
    await cluster.settle(cluster.api.create(StatefulSet, set));
    await cluster.time.advance('3s');
    expect(await claims()).toHaveLength(1);

    await cluster.settle(cluster.api.delete(StatefulSet, key));
    await cluster.time.advance('1m');
    expect(await claims()).toEqual([]);
  } finally {
    await cluster.close();
  }
});

describe('stateful sets', () => {
  let cluster: TestCluster;
  beforeEach(async () => {
    cluster = await startQuietCluster({ patience: '30s' });
    const account = { namespace: 'default', name: 'default' };
    await cluster.waitFor(ServiceAccount, account, (found) => found !== undefined);
  });
  afterEach(() => cluster.close());

  const create = (draft: Draft<StatefulSet>) => cluster.settle(cluster.api.create(StatefulSet, draft));
  const patch = (spec: object) =>
    cluster.settle(cluster.api.patch(StatefulSet, key, { type: 'strategic', body: { spec } }));
  const pods = async () => {
    const { items } = await cluster.settle(cluster.api.list(Pod, { namespace: 'default' }));
    return items.sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  };
  const names = async () => (await pods()).map(({ metadata }) => metadata.name);
  const images = async () => (await pods()).map(({ spec }) => spec.containers[0]?.image);
  const settled = (replicas: number, updated = replicas) =>
    cluster.waitFor(StatefulSet, key, (set) => {
      const status = set?.status;
      return (
        status?.observedGeneration === set?.metadata.generation &&
        status?.replicas === replicas &&
        status?.availableReplicas === replicas &&
        (status?.updatedReplicas ?? 0) === updated
      );
    });
  const newImage = { template: { spec: { containers: [{ name: 'main', image: 'web:2' }] } } };

  it('makes its pods one after the other, each with its name', async () => {
    await create(web());
    await settled(3);
    const all = await pods();
    expect(all.map(({ metadata, spec }) => [metadata.name, spec.hostname, spec.subdomain])).toEqual([
      ['web-0', 'web-0', 'web'],
      ['web-1', 'web-1', 'web'],
      ['web-2', 'web-2', 'web'],
    ]);
    expect(all[1]?.metadata.labels).toMatchObject({
      'statefulset.kubernetes.io/pod-name': 'web-1',
      'apps.kubernetes.io/pod-index': '1',
    });
    const events = await cluster.settle(cluster.api.list(Event, { namespace: 'default' }));
    const told = events.items.filter(({ involvedObject }) => involvedObject.kind === 'StatefulSet');
    expect(told.map(({ message }) => message)).toEqual(
      [0, 1, 2].map((ordinal) => `Create Pod web-${ordinal} in StatefulSet web successful`),
    );
  });

  it('waits for a pod that does not start, unless it works in parallel', async () => {
    await create(web({}, { 'start-error': 'no such file' }));
    await cluster.time.advance(5000);
    expect(await names()).toEqual(['web-0']);
    await cluster.settle(cluster.api.delete(StatefulSet, key));
    await cluster.waitForAll(Pod, (all) => all.length === 0);

    await create(web({ podManagementPolicy: 'Parallel' }, { 'start-error': 'no such file' }));
    await cluster.time.advance(5000);
    expect(await names()).toEqual(['web-0', 'web-1', 'web-2']);
  });

  it('updates from the highest pod down to the partition, and back', async () => {
    await create(web());
    await settled(3);
    await patch({ ...newImage, updateStrategy: { rollingUpdate: { partition: 2 } } });
    await settled(3, 1);
    expect(await images()).toEqual(['web:1', 'web:1', 'web:2']);

    // A pod below the partition comes back as it was.
    await cluster.settle(cluster.api.delete(Pod, { namespace: 'default', name: 'web-0' }));
    await cluster.waitForAll(Pod, (all) => all.filter(({ status }) => status.phase === 'Running').length === 3);
    await settled(3, 1);
    expect(await images()).toEqual(['web:1', 'web:1', 'web:2']);

    await patch({ updateStrategy: { rollingUpdate: { partition: 0 } } });
    const { status } = (await settled(3)) as StatefulSet;
    expect(await images()).toEqual(['web:2', 'web:2', 'web:2']);
    expect(status.currentRevision).toBe(status.updateRevision);

    await patch({ template: { spec: { containers: [{ name: 'main', image: 'web:1' }] } } });
    await settled(3);
    const revisions = await cluster.settle(cluster.api.list(ControllerRevision, { namespace: 'default' }));
    expect(revisions.items.map(({ revision }) => revision).sort()).toEqual([2, 3]);
  });

  it('is made smaller from the top, and begins where it is told to', async () => {
    await create(web({ ordinals: { start: 5 } }));
    await settled(3);
    expect(await names()).toEqual(['web-5', 'web-6', 'web-7']);
    await patch({ replicas: 1 });
    await settled(1);
    expect(await names()).toEqual(['web-5']);
  });

  it('replaces a failed pod under the same name: at once, and the next one after a pause', async () => {
    await create(web({ replicas: 1 }));
    const fail = async () => {
      const [before] = (await settled(1)) ? await pods() : [];
      if (before === undefined) throw new Error('there is no pod');
      await cluster.settle(cluster.api.updateStatus(Pod, { ...before, status: { ...before.status, phase: 'Failed' } }));
      const failedAt = cluster.time.now();
      await cluster.waitForAll(Pod, ([pod]) => pod !== undefined && pod.metadata.uid !== before.metadata.uid);
      return cluster.time.now() - failedAt;
    };
    const first = await fail();
    expect(await fail()).toBeGreaterThan(first);
    expect(await names()).toEqual(['web-0']);
  });

  it('gives each pod its claims, and them an owner where they are to go with the set', async () => {
    const resources = { requests: { storage: '1Gi' } };
    const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'], resources } }];
    const spec = { replicas: 1, volumeClaimTemplates } as never;
    await create(web(spec));
    const claim = { namespace: 'default', name: 'data-web-0' };
    const made = await cluster.waitFor(PersistentVolumeClaim, claim, (found) => found !== undefined);
    expect(made?.metadata).toMatchObject({ labels });
    expect(made?.metadata).not.toHaveProperty('ownerReferences');
    const [pod] = await cluster.waitForAll(Pod, (all) => all.length === 1);
    expect(pod?.spec.volumes?.[0]).toEqual({ name: 'data', persistentVolumeClaim: { claimName: 'data-web-0' } });

    await patch({ persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } });
    await cluster.waitFor(
      PersistentVolumeClaim,
      claim,
      (found) => found?.metadata.ownerReferences?.[0]?.name === 'web',
    );
    await cluster.settle(cluster.api.delete(StatefulSet, key));
    await cluster.waitFor(PersistentVolumeClaim, claim, (found) => found === undefined);
  });
});
