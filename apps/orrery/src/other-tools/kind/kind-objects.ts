import { isConflict, Node, StorageClass } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { driverName, localPathName } from '@orrery/volume-provisioner';
import { KindError } from './kind-call.ts';
import { controlPlaneKey, type KindNode } from './kind-nodes.ts';

/** Controllers also change the taints of a new node. */
const triesMax = 10;

export async function markNode(api: ApiClient, { name, labels, isTainted }: KindNode): Promise<void> {
  const key = { namespace: '', name };
  for (let tries = 1; ; tries++) {
    const node = await api.get(Node, key);
    if (node === undefined) throw new KindError(`node ${name} has not registered`);
    const taints = [...(node.spec?.taints ?? []), { key: controlPlaneKey, effect: 'NoSchedule' }];
    const { resourceVersion } = node.metadata;
    const body = isTainted ? { metadata: { labels, resourceVersion }, spec: { taints } } : { metadata: { labels } };
    try {
      await api.patch(Node, key, { type: 'merge', body });
      return;
    } catch (error) {
      if (!isConflict(error) || tries === triesMax) throw error;
    }
  }
}

/** kind's default class, on Orrery's provisioner. `orrery-local` then stops being the default by itself. */
export async function createStandardClass(api: ApiClient, servesLocalPath: boolean): Promise<void> {
  await api.create(StorageClass, {
    metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: servesLocalPath ? localPathName : driverName,
    volumeBindingMode: 'WaitForFirstConsumer',
    reclaimPolicy: 'Delete',
  });
}
