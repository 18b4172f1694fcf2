import type { DynamicModule } from '@nestjs/common';
import { clusterSource } from '@orrery/client';
import { contextProviders, type ServiceContext } from '@orrery/service';
import { type CloudConfig, cloudUser } from './cloud-config.ts';
import { CloudControllers } from './cloud-controllers.ts';

class CloudControllerManagerModule {}

export function cloudControllerManagerModule(config: CloudConfig, context: ServiceContext): DynamicModule {
  return {
    module: CloudControllerManagerModule,
    providers: [
      ...contextProviders(config, context),
      {
        provide: CloudControllers,
        useFactory: () => new CloudControllers(config, clusterSource(context, cloudUser, config.kubeconfig)),
      },
    ],
  };
}
