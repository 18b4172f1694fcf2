import type { DynamicModule } from '@nestjs/common';
import { BusApiClient } from '@orrery/client';
import { contextProviders, type ServiceContext } from '@orrery/service';
import { VolumeProvisioner } from './volume-provisioner.ts';
import { type VolumeProvisionerConfig, volumeProvisionerUser } from './volume-provisioner-config.ts';

class VolumeProvisionerModule {}

export function volumeProvisionerModule(config: VolumeProvisionerConfig, context: ServiceContext): DynamicModule {
  const { bus, subjects, host } = context;
  const api = new BusApiClient(bus, subjects, volumeProvisionerUser, {
    timers: host.timers,
    fieldManager: 'volume-provisioner',
  });
  const useFactory = () => new VolumeProvisioner(config, { api, bus, subjects, host });
  return {
    module: VolumeProvisionerModule,
    providers: [...contextProviders(config, context), { provide: VolumeProvisioner, useFactory }],
  };
}
