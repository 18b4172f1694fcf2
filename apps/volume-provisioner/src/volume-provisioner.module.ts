import type { DynamicModule } from '@nestjs/common';
import { clusterSource } from '@orrery/client';
import { contextProviders, type ServiceContext } from '@orrery/service';
import { VolumeProvisioner } from './volume-provisioner.ts';
import { type VolumeProvisionerConfig, volumeProvisionerUser } from './volume-provisioner-config.ts';

class VolumeProvisionerModule {}

export function volumeProvisionerModule(config: VolumeProvisionerConfig, context: ServiceContext): DynamicModule {
  const managed = { ...context, fieldManager: 'volume-provisioner' };
  const useFactory = () =>
    new VolumeProvisioner(config, clusterSource(managed, volumeProvisionerUser, config.kubeconfig));
  return {
    module: VolumeProvisionerModule,
    providers: [...contextProviders(config, context), { provide: VolumeProvisioner, useFactory }],
  };
}
