import { Module } from '@nestjs/common';
import { Node } from '@orrery/api/objects';
import { ApiEventRecorder } from '@orrery/client';
import { ControllerMetrics, ControllerRuntime } from '@orrery/controller';
import { systemProcesses } from '@orrery/runtime';
import { CONFIG, Manager, provide, provideClass, provideManager, type Token, token } from '@orrery/service';
import type { Cloud } from './cloud.ts';
import { type CloudConfig, cloudUser } from './cloud-config.ts';
import { CloudControllers } from './cloud-controllers.ts';
import { HttpCloud } from './http-cloud/http-cloud.driver.ts';
import { MachineCloud } from './machine-cloud/machine-cloud.ts';
import { measuredCloud } from './measured-cloud.ts';
import { CloudNodeReconciler } from './nodes/cloud-node.reconciler.ts';
import { NodeRouteReconciler } from './routes/node-route.reconciler.ts';
import { balancedServices, ServiceReconciler } from './services/service.reconciler.ts';

const CLOUD_CONFIG: Token<CloudConfig> = CONFIG;
const CLOUD = token<Cloud>('CLOUD');
/** `undefined` for a cloud without routes. */
const ROUTE_RECONCILER = token<NodeRouteReconciler | undefined>('ROUTE_RECONCILER');

/** The service, node and route controllers, on the configured cloud. */
@Module({
  providers: [
    provideManager(CLOUD_CONFIG, ({ kubeconfig }) => ({ user: cloudUser, kubeconfig })),
    provide(
      ControllerRuntime,
      [Manager],
      ({ cluster, metrics }) => new ControllerRuntime(cluster, { metrics: new ControllerMetrics(metrics) }),
    ),
    provide(CLOUD, [CLOUD_CONFIG, Manager, ControllerRuntime], (config, manager, runtime) =>
      measuredCloud(cloudOf(config, manager, runtime), manager.metrics, manager.cluster.host.clock),
    ),
    provide(
      ServiceReconciler,
      [CLOUD, ControllerRuntime, Manager],
      (cloud, { informers }, manager) => new ServiceReconciler(cloud, informers, events(manager, 'service-controller')),
    ),
    provide(
      CloudNodeReconciler,
      [CLOUD, ControllerRuntime, Manager],
      (cloud, { informers }, manager) =>
        new CloudNodeReconciler(cloud, informers.for(Node).lister, events(manager, 'cloud-node-controller')),
    ),
    provide(
      ROUTE_RECONCILER,
      [CLOUD, ControllerRuntime, Manager],
      (cloud, { informers }, manager) =>
        cloud.keepRoutes &&
        new NodeRouteReconciler(
          cloud,
          informers.for(Node).lister,
          events(manager, 'route_controller'),
          manager.cluster.host.clock,
        ),
    ),
    provideClass(CloudControllers, [
      Manager,
      ControllerRuntime,
      ServiceReconciler,
      CloudNodeReconciler,
      ROUTE_RECONCILER,
    ]),
  ],
})
export class CloudControllerManagerModule {}

function cloudOf(config: CloudConfig, { cluster: { host }, startup }: Manager, runtime: ControllerRuntime): Cloud {
  if ('cloud' in config) return config.cloud;
  if ('url' in config) return new HttpCloud(config.url, host.timers, startup.signal);
  return new MachineCloud(config, () => balancedServices(runtime.informers), host.processes ?? systemProcesses);
}

function events({ cluster }: Manager, component: string): ApiEventRecorder {
  return new ApiEventRecorder(cluster.api, cluster.host, { component });
}
