import { CSIStorageCapacity, isNotFound, keyOf, type ObjectKey, StorageClass } from '@orrery/api/objects';
import { type Informers, type Lister, ownerReference } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import type { NodeDriver } from '../driver/node-driver.ts';
import { quantityOf } from '../driver/sizes.ts';
import { driverName, topologyKey } from '../volume-provisioner-config.ts';

/** Tells the scheduler how much room the node has, for each class of the driver. */
@Reconciler({ for: StorageClass, retryDelayMax: 30_000 })
export class CapacityReconciler {
  private readonly classes: Lister<StorageClass>;

  constructor(
    informers: Informers,
    private readonly driver: NodeDriver,
  ) {
    this.classes = informers.for(StorageClass).lister;
  }

  start(enqueue: (key: ObjectKey) => void): void {
    this.driver.onChange = () => {
      for (const storageClass of this.classes.list()) enqueue(keyOf(storageClass));
    };
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const storageClass = this.classes.get(key);
    if (storageClass?.provisioner !== driverName) return done();
    const { nodeName } = this.driver;
    const capacity = quantityOf(await this.driver.room());
    const own = { namespace: 'kube-system', name: `${nodeName}-${storageClass.metadata.uid}` };
    try {
      await api.patch(CSIStorageCapacity, own, { type: 'merge', body: { capacity } });
    } catch (error) {
      if (!isNotFound(error)) throw error;
      await api.create(CSIStorageCapacity, {
        metadata: { ...own, ownerReferences: [ownerReference(storageClass)] },
        storageClassName: key.name,
        nodeTopology: { matchLabels: { [topologyKey]: nodeName } },
        capacity,
      });
    }
    return done();
  }
}
