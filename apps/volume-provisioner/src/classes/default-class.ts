import { CSIDriver, defaultStorageClass, keyOf, StorageClass } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { driverName } from '../volume-provisioner-config.ts';

const className = 'orrery-local';
const isDefault = 'storageclass.kubernetes.io/is-default-class';
/** On our class while another is the default. Without it, a person has taken the default away. */
const steppedAside = `${driverName}/stepped-aside`;

/** Makes class and CSIDriver in a cluster that lacks the latter, so a class that a person has deleted stays away. */
export async function install(api: ApiClient, classes: readonly StorageClass[]): Promise<void> {
  if (await api.get(CSIDriver, { namespace: '', name: driverName })) return;
  if (!classes.some(({ metadata }) => metadata.name === className)) {
    const annotations = { [defaultStorageClass(classes) ? steppedAside : isDefault]: 'true' };
    await api.create(StorageClass, {
      metadata: { name: className, annotations },
      provisioner: driverName,
      volumeBindingMode: 'WaitForFirstConsumer',
      allowVolumeExpansion: true,
    });
  }
  await api.create(CSIDriver, {
    metadata: { name: driverName },
    spec: { attachRequired: false, fsGroupPolicy: 'File', storageCapacity: true },
  });
}

/** Our class is the default only while no other is. */
export async function keepDefaultClass(api: ApiClient, classes: readonly StorageClass[]): Promise<void> {
  const own = classes.find(isOwn);
  const hasRival = defaultStorageClass(classes.filter((other) => other !== own)) !== undefined;
  const [from, to] = hasRival ? [isDefault, steppedAside] : [steppedAside, isDefault];
  if (own?.metadata.annotations?.[from] !== 'true') return;
  await api.patch(StorageClass, keyOf(own), {
    type: 'merge',
    body: { metadata: { annotations: { [from]: null, [to]: 'true' } } },
  });
}

function isOwn({ metadata, provisioner }: StorageClass): boolean {
  return metadata.name === className && provisioner === driverName;
}
