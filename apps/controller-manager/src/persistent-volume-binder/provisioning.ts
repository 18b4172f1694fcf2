import {
  claimClass,
  claimReference,
  type Draft,
  externalProvisioner,
  isAlreadyExists,
  PersistentVolume,
  PersistentVolumeClaim,
  type StorageClass,
  volumeAnnotations,
} from '@orrery/api/objects';
import type { EventRecorder } from '@orrery/client';
import type { ReconcileContext } from '@orrery/controller';
import { errorMessage } from '@orrery/runtime';
import type { VolumePlugin } from './volume-plugin.ts';

/** Keeps a volume until the plugin has removed its storage. */
const finalizer = 'kubernetes.io/pv-controller';
const { betaStorageProvisioner, boundByController, provisionedBy, selectedNode, storageProvisioner } =
  volumeAnnotations;

/** Gets new volumes for claims: from a plugin, or from somebody outside who is told by annotations. */
export class Provisioning {
  constructor(
    private readonly events: EventRecorder,
    private readonly plugins: readonly VolumePlugin[],
  ) {}

  async provision(
    claim: PersistentVolumeClaim,
    storageClass: StorageClass | undefined,
    context: ReconcileContext,
  ): Promise<void> {
    if (storageClass === undefined) {
      return this.failed(claim, `storageclass.storage.k8s.io "${claimClass(claim)}" not found`);
    }
    const { provisioner } = storageClass;
    const plugin = this.plugins.find(({ name }) => name === provisioner);
    if (plugin !== undefined) {
      return this.provisionWith(plugin, await appoint(claim, provisioner, context), storageClass, context);
    }
    const external = externalProvisioner(provisioner);
    if (external === undefined) return this.failed(claim, `no volume plugin matched name: ${provisioner}`);
    const appointed = await appoint(claim, external, context);
    const message = `Waiting for a volume to be created either by the external provisioner '${external}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`;
    this.events.event(appointed, 'Normal', 'ExternalProvisioning', message);
  }

  /** Removes a volume together with its storage. */
  async remove(volume: PersistentVolume, plugin: VolumePlugin, { api }: ReconcileContext): Promise<void> {
    await plugin.delete(volume);
    const { finalizers = [], name } = volume.metadata;
    if (finalizers.includes(finalizer)) {
      const others = finalizers.filter((one) => one !== finalizer);
      await api.update(PersistentVolume, { ...volume, metadata: { ...volume.metadata, finalizers: others } });
    }
    if (volume.metadata.deletionTimestamp === undefined) await api.delete(PersistentVolume, { namespace: '', name });
  }

  private async provisionWith(
    plugin: VolumePlugin,
    claim: PersistentVolumeClaim,
    storageClass: StorageClass,
    context: ReconcileContext,
  ): Promise<void> {
    const volumeName = `pvc-${claim.metadata.uid}`;
    const spec = await plugin.provision({ volumeName, claim, storageClass }).catch(async (error: unknown) => {
      const { name } = storageClass.metadata;
      this.failed(claim, `Failed to provision volume with StorageClass "${name}": ${errorMessage(error)}`);
      await chooseNodeAgain(claim, context);
      throw error;
    });
    try {
      await context.api.create(PersistentVolume, provisionedVolume(volumeName, claim, spec, plugin.name));
      const message = `Successfully provisioned volume ${volumeName} using ${plugin.name}`;
      this.events.event(claim, 'Normal', 'ProvisioningSucceeded', message);
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
    }
  }

  private failed(claim: PersistentVolumeClaim, message: string): void {
    this.events.event(claim, 'Warning', 'ProvisioningFailed', message);
  }
}

/** Tells a provisioner that the claim is its to satisfy. */
async function appoint(
  claim: PersistentVolumeClaim,
  provisioner: string,
  { api }: ReconcileContext,
): Promise<PersistentVolumeClaim> {
  const { metadata } = claim;
  if (metadata.annotations?.[storageProvisioner] === provisioner) return claim;
  const names = { [betaStorageProvisioner]: provisioner, [storageProvisioner]: provisioner };
  const annotations = { ...metadata.annotations, ...names };
  return api.update(PersistentVolumeClaim, { ...claim, metadata: { ...metadata, annotations } });
}

/** There may be room on another node: the scheduler is to look again. */
async function chooseNodeAgain(claim: PersistentVolumeClaim, { api }: ReconcileContext): Promise<void> {
  const { [selectedNode]: node, ...annotations } = claim.metadata.annotations ?? {};
  if (node === undefined) return;
  await api.update(PersistentVolumeClaim, { ...claim, metadata: { ...claim.metadata, annotations } });
}

function provisionedVolume(
  name: string,
  claim: PersistentVolumeClaim,
  spec: PersistentVolume['spec'],
  provisioner: string,
): Draft<PersistentVolume> {
  const finalizers = spec.persistentVolumeReclaimPolicy === 'Delete' ? [finalizer] : [];
  return {
    metadata: { name, finalizers, annotations: { [boundByController]: 'yes', [provisionedBy]: provisioner } },
    spec: { ...spec, storageClassName: claimClass(claim), claimRef: claimReference(claim) },
  };
}
