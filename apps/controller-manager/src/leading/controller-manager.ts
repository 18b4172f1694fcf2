import { KubernetesRelease } from '@orrery/api/objects';
import { type ControllerMetrics, ControllerRuntime, type LeaderTerms } from '@orrery/controller';
import type { HealthCheck, Leadership, Manager } from '@orrery/service';
import type { ControllerManagerConfig } from '../config/controller-manager-config.ts';
import { shownConfiguration } from '../config/shown-configuration.ts';
import { ObjectGraph } from '../object-graph/object-graph.ts';
import { controllerUser } from './controller-accounts.ts';
import { controllers } from './controllers.ts';
import { enabledControllers } from './enabled-controllers.ts';
import type { SigningAuthority } from './signing-authority.ts';

export const managerLease = { namespace: 'kube-system', name: 'kube-controller-manager' };

/** Runs the selected controllers while this instance leads. */
export class ControllerManager implements HealthCheck {
  readonly checkName = 'controllers';
  private readonly names: readonly string[];
  private areRunning = false;

  constructor(
    private readonly config: ControllerManagerConfig,
    private readonly manager: Manager,
    private readonly leadership: Leadership,
    private readonly terms: LeaderTerms,
    private readonly controllerMetrics: ControllerMetrics,
    private readonly signingAuthority: SigningAuthority,
  ) {
    this.names = enabledControllers(config.controllers, config);
    manager.metrics.computed(
      'gauge',
      {
        name: 'running_managed_controllers',
        help: 'Indicates where instances of a controller are currently running',
        labels: ['name', 'manager'],
      },
      () => this.names.map((name) => [[name, managerLease.name], this.areRunning ? 1 : 0]),
    );
  }

  async onApplicationBootstrap(): Promise<void> {
    await this.manager.serveMonitoring(this, shownConfiguration(this.config), {
      name: 'kube-controller-manager',
      release: KubernetesRelease.of(this.config),
    });
    await this.manager.lead(this.leadership, (signal) => this.lead(signal));
  }

  health(): string | undefined {
    return this.terms.problem;
  }

  private async lead(signal: AbortSignal): Promise<void> {
    const { cluster } = this.manager;
    const options = { metrics: this.controllerMetrics, lease: this.leadership.lease };
    const runtime = new ControllerRuntime({ ...cluster, skipsUnserved: true }, options);
    const graph = new ObjectGraph(cluster, KubernetesRelease.of(this.config));
    const register = (): void => {
      this.register(runtime, graph);
      // Each controller begins when it has what it needs; few need the graph.
      graph.start();
    };
    const started = (): void => {
      this.areRunning = true;
      cluster.host.logger.info('controllers started', { controllers: this.names });
    };
    const failed = (error: unknown): void => cluster.host.logger.error('controllers did not start', { error });
    const stop = async (): Promise<void> => {
      this.areRunning = false;
      await graph.stop();
    };
    await this.terms.run({ runtime, register, started, failed, stop }, signal);
  }

  private register(runtime: ControllerRuntime, graph: ObjectGraph): void {
    const { config, manager } = this;
    const { cluster, metrics } = manager;
    const signingAuthority = () => this.signingAuthority.current;
    for (const name of this.names) {
      const make = controllers[name];
      if (make === undefined) continue;
      const api = manager.apiAs(controllerUser(name));
      runtime.register(
        (informers) => make({ ...cluster, api, config, informers, graph, signingAuthority, metrics }),
        api,
      );
    }
  }
}
