import { Module } from '@nestjs/common';
import { CONFIG, Manager, provideClass, provideManager, type Token } from '@orrery/service';
import { VolumeProvisioner } from './volume-provisioner.ts';
import { type VolumeProvisionerConfig, volumeProvisionerUser } from './volume-provisioner-config.ts';

const PROVISIONER_CONFIG: Token<VolumeProvisionerConfig> = CONFIG;

/** The CSI driver and its controllers are no providers: `start-provisioning.ts` is loaded with the first PVC. */
@Module({
  providers: [
    provideManager(PROVISIONER_CONFIG, ({ kubeconfig }) => ({
      user: volumeProvisionerUser,
      kubeconfig,
      fieldManager: 'volume-provisioner',
    })),
    provideClass(VolumeProvisioner, [PROVISIONER_CONFIG, Manager]),
  ],
})
export class VolumeProvisionerModule {}
