import { Node } from '@orrery/api/objects';
import { ApiEventRecorder, type ClusterSource } from '@orrery/client';
import { ControllerRuntime } from '@orrery/controller';
import { type Host, systemProcesses } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import type { Cloud } from './cloud.ts';
import type { CloudConfig } from './cloud-config.ts';
import { HttpCloud } from './http-cloud/http-cloud.driver.ts';
import { MachineCloud } from './machine-cloud/machine-cloud.ts';
import { CloudNodeReconciler } from './nodes/cloud-node.reconciler.ts';
import { NodeRouteReconciler } from './routes/node-route.reconciler.ts';
import { balancedServices, ServiceReconciler } from './services/service.reconciler.ts';

/** Runs the reconcilers with the configured cloud. */
export class CloudControllers {
  readonly checkName = 'cloud';
  private readonly startup = new Startup();
  private readonly runtime: ControllerRuntime;

  constructor(
    config: CloudConfig,
    private readonly source: ClusterSource,
  ) {
    const { api, host } = source;
    const events = (component: string) => new ApiEventRecorder(api, host, { component });
    this.runtime = new ControllerRuntime(source);
    const { informers } = this.runtime;
    const nodes = informers.for(Node).lister;
    const cloud = this.cloudOf(config, host);
    this.runtime.register(new ServiceReconciler(cloud, informers, events('service-controller')));
    this.runtime.register(new CloudNodeReconciler(cloud, nodes, events('cloud-node-controller')));
    if (cloud.keepRoutes)
      this.runtime.register(new NodeRouteReconciler(cloud, nodes, events('route_controller'), host.clock));
  }

  async onApplicationBootstrap(): Promise<void> {
    await this.startup.run({ stop: () => this.source.close() });
    await this.startup.run(this.runtime);
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  health(): string | undefined {
    return this.runtime.informers.problem;
  }

  private cloudOf(config: CloudConfig, host: Host): Cloud {
    if ('cloud' in config) return config.cloud;
    if ('url' in config) return new HttpCloud(config.url, host.timers, this.startup.signal);
    return new MachineCloud(config, () => balancedServices(this.runtime.informers), host.processes ?? systemProcesses);
  }
}
