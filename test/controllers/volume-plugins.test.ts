import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { PersistentVolume, PersistentVolumeClaim, StorageClass } from '@orrery/api/objects';
import { ApiEventRecorder } from '@orrery/client';
import { ControllerRuntime } from '@orrery/controller';
import { PersistentVolumeBinderReconciler, type VolumePlugin } from '@orrery/controller-manager';
import { startCluster, type TestCluster } from '@orrery/testing';

const binder = 'persistentvolume-binder-controller';
const key = { namespace: 'default', name: 'data' };
const accessModes = ['ReadWriteOnce'];

/** Storage that is a list of names. */
class MemoryStorage implements VolumePlugin {
  readonly name = 'kubernetes.io/memory';
  readonly disks = new Set<string>();
  /** Refuses that many requests. */
  failures = 0;

  supports(): boolean {
    return false;
  }

  async provision({ volumeName, claim }: Parameters<VolumePlugin['provision']>[0]) {
    if (this.failures-- > 0) throw new Error('no room');
    this.disks.add(volumeName);
    const capacity = { storage: claim.spec.resources?.requests?.storage ?? '1Gi' };
    return { hostPath: { path: volumeName }, accessModes, capacity, persistentVolumeReclaimPolicy: 'Delete' };
  }

  async delete({ metadata }: PersistentVolume): Promise<void> {
    this.disks.delete(metadata.name);
  }
}

describe('a volume plugin', () => {
  const storage = new MemoryStorage();
  let cluster: TestCluster;
  let runtime: ControllerRuntime;
  beforeEach(async () => {
    const services = ['storage', 'apiserver', 'controller-manager'] as const;
    cluster = await startCluster({ services, controllers: ['*', `-${binder}`] });
    const context = await cluster.connect('binder');
    const events = new ApiEventRecorder(context.api, context.host, { component: 'binder' });
    runtime = new ControllerRuntime(context);
    runtime.register((informers) => new PersistentVolumeBinderReconciler(informers, events, [storage]));
    await cluster.settle(runtime.start());
  });
  afterEach(async () => {
    await cluster.settle(runtime.stop());
    await cluster.close();
  });

  it('makes storage for a claim, also after it has failed, and removes it with the claim', async () => {
    storage.failures = 2;
    await cluster.settle(cluster.api.create(StorageClass, { metadata: { name: 'memory' }, provisioner: storage.name }));
    const resources = { requests: { storage: '3Gi' } };
    const spec = { accessModes, storageClassName: 'memory', resources };
    const { metadata } = await cluster.settle(cluster.api.create(PersistentVolumeClaim, { metadata: key, spec }));
    const claim = await cluster.waitFor(PersistentVolumeClaim, key, (found) => found?.status.phase === 'Bound');
    expect(claim?.status.capacity).toEqual({ storage: '3Gi' });
    expect([...storage.disks]).toEqual([`pvc-${metadata.uid}`]);
    await cluster.settle(cluster.api.delete(PersistentVolumeClaim, key));
    await cluster.waitForAll(PersistentVolume, (all) => all.length === 0);
    expect(storage.disks.size).toBe(0);
  });
});
