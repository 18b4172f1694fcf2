import { Node } from '@orrery/api/objects';
import { ApiEventRecorder, type Informers } from '@orrery/client';
import { type ControllerMetrics, ControllerRuntime } from '@orrery/controller';
import { systemProcesses } from '@orrery/runtime';
import type { Durations, Leadership, Manager } from '@orrery/service';
import type { Cloud } from './cloud.ts';
import type { CloudConfig } from './cloud-config.ts';
import { HttpCloud } from './http-cloud/http-cloud.driver.ts';
import { MachineCloud } from './machine-cloud/machine-cloud.ts';
import { measuredCloud } from './measured-cloud.ts';
import { CloudNodeReconciler } from './nodes/cloud-node.reconciler.ts';
import { NodeRouteReconciler } from './routes/node-route.reconciler.ts';
import { balancedServices, ServiceReconciler } from './services/service.reconciler.ts';

/** Runs the reconcilers. Each term starts afresh: another leader may have given out addresses since the last. */
export class CloudControllers {
  readonly checkName = 'cloud';
  private runtime: ControllerRuntime | undefined;

  constructor(
    private readonly config: CloudConfig,
    private readonly manager: Manager,
    private readonly leadership: Leadership | undefined,
    private readonly metrics: ControllerMetrics,
    private readonly durations: Durations,
  ) {}

  onApplicationBootstrap(): Promise<void> {
    const { manager, leadership } = this;
    if (leadership) return manager.lead(leadership, (term) => this.lead(term));
    this.runtime = this.createRuntime(manager.startup.signal);
    return manager.startup.run(this.runtime);
  }

  health(): string | undefined {
    return this.runtime?.informers.problem;
  }

  private async lead(term: AbortSignal): Promise<void> {
    if (term.aborted) return;
    const over = new Promise((resolve) => term.addEventListener('abort', resolve));
    const runtime = this.createRuntime(term);
    this.runtime = runtime;
    try {
      await Promise.race([runtime.start(), over]);
      await over;
    } finally {
      this.runtime = undefined;
      await runtime.stop();
    }
  }

  private createRuntime(signal: AbortSignal): ControllerRuntime {
    const { cluster } = this.manager;
    const runtime = new ControllerRuntime(cluster, { metrics: this.metrics, lease: this.leadership?.lease });
    const { informers } = runtime;
    const cloud = measuredCloud(this.createCloud(informers, signal), this.durations);
    const events = (component: string) => new ApiEventRecorder(cluster.api, cluster.host, { component });
    runtime.register(new ServiceReconciler(cloud, informers, events('service-controller')));
    const nodes = informers.for(Node).lister;
    runtime.register(new CloudNodeReconciler(cloud, nodes, events('cloud-node-controller')));
    if (cloud.keepRoutes)
      runtime.register(new NodeRouteReconciler(cloud, nodes, events('route_controller'), cluster.host.clock));
    return runtime;
  }

  private createCloud(informers: Informers, signal: AbortSignal): Cloud {
    const { config } = this;
    const { timers, processes = systemProcesses } = this.manager.cluster.host;
    if ('cloud' in config) return config.cloud;
    if ('url' in config) return new HttpCloud(config.url, timers, signal);
    return new MachineCloud(config, () => balancedServices(informers), processes);
  }
}
