import { KubernetesRelease } from '@orrery/api/objects';
import { guardedBy } from '@orrery/client';
import { type ControllerMetrics, ControllerRuntime, type LeaderTerms } from '@orrery/controller';
import { ignoreAbort } from '@orrery/runtime';
import type { HealthCheck, Leadership, Manager } from '@orrery/service';
import type { ControllerManagerConfig } from '../config/controller-manager-config.ts';
import { shownConfiguration } from '../config/shown-configuration.ts';
import { ObjectGraph } from '../object-graph/object-graph.ts';
import { controllerUser } from './controller-accounts.ts';
import { controllers } from './controllers.ts';
import { enabledControllers } from './enabled-controllers.ts';
import type { SigningAuthority } from './signing-authority.ts';

export const managerLease = { namespace: 'kube-system', name: 'kube-controller-manager' };

interface TermParts {
  readonly runtime: ControllerRuntime;
  readonly graph: ObjectGraph;
}

/** Runs the selected controllers while this instance leads, and keeps their caches filled while another one does. */
export class ControllerManager implements HealthCheck {
  readonly checkName = 'controllers';
  private readonly names: readonly string[];
  private areRunning = false;
  /** Of the next term, with its controllers registered and its informers running. */
  private warm: TermParts | undefined;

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
    await this.manager.startup.run({ stop: async () => this.warm?.runtime.stop() });
    await this.manager.lead(
      this.leadership,
      (signal) => this.lead(signal),
      () => this.warmUp(),
    );
  }

  health(): string | undefined {
    return this.terms.problem;
  }

  private newParts(): TermParts {
    const { cluster } = this.manager;
    const options = { metrics: this.controllerMetrics, lease: this.leadership.lease };
    const runtime = new ControllerRuntime({ ...cluster, skipsUnserved: true }, options);
    return { runtime, graph: new ObjectGraph(cluster, KubernetesRelease.of(this.config)) };
  }

  private warmUp(): void {
    if (this.warm !== undefined) return;
    const parts = this.newParts();
    try {
      this.register(parts);
    } catch (error) {
      // A term would meet it too, and report it in the instance's health.
      this.manager.cluster.host.logger.debug('caches cannot be filled in advance', { error });
      return;
    }
    this.warm = parts;
    parts.runtime.informers.start().catch(ignoreAbort);
  }

  private async lead(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const {
      warm,
      manager: { cluster },
    } = this;
    this.warm = undefined;
    const { runtime, graph } = warm ?? this.newParts();
    const register = (): void => {
      if (warm) this.leadership.refresh(runtime.informers);
      else this.register({ runtime, graph });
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

  private register({ runtime, graph }: TermParts): void {
    const { config, manager } = this;
    const { cluster, metrics } = manager;
    const signingAuthority = () => this.signingAuthority.current;
    for (const name of this.names) {
      const make = controllers[name];
      if (make === undefined) continue;
      const eventApi = manager.apiAs(controllerUser(name));
      const api = guardedBy(eventApi, this.leadership.lease);
      runtime.register(
        (informers) => make({ ...cluster, api, eventApi, config, informers, graph, signingAuthority, metrics }),
        api,
      );
    }
  }
}
