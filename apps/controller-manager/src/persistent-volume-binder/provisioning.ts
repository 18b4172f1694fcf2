import {
  claimClass,
  externalProvisioner,
  PersistentVolumeClaim,
  type StorageClass,
  volumeAnnotations,
} from '@orrery/api/objects';
import type { EventRecorder } from '@orrery/client';
import type { ReconcileContext } from '@orrery/controller';

const { betaStorageProvisioner, storageProvisioner } = volumeAnnotations;

/** Gets new volumes for claims from an external provisioner, which is told by annotations. There are no in-tree plugins. */
export class Provisioning {
  constructor(private readonly events: EventRecorder) {}

  async provision(
    claim: PersistentVolumeClaim,
    storageClass: StorageClass | undefined,
    context: ReconcileContext,
  ): Promise<void> {
    if (storageClass === undefined) {
      return this.failed(claim, `storageclass.storage.k8s.io "${claimClass(claim)}" not found`);
    }
    const { provisioner } = storageClass;
    const external = externalProvisioner(provisioner);
    if (external === undefined) return this.failed(claim, `no volume plugin matched name: ${provisioner}`);
    const appointed = await appoint(claim, external, context);
    const message = `Waiting for a volume to be created either by the external provisioner '${external}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`;
    this.events.event(appointed, 'Normal', 'ExternalProvisioning', message);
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
