import { CustomResourceDefinition, EndpointSlice, Ingress } from '@orrery/api/objects';
import { CoalescedSync } from '@orrery/client';
import type { controlv1 } from '@orrery/proto';
import { holdTime } from '@orrery/runtime';
import type { Leadership, Manager, Startup, TrafficCarrier } from '@orrery/service';
import type { ControllerContext, EntranceKeeper } from './entrances/entrance-keeper.ts';
import { gatewayGroup, type IngressConfig } from './ingress-config.ts';
import { ProxyMetrics } from './proxy/proxy-metrics.ts';

const gatewayResources = ['gatewayclasses', 'gateways', 'httproutes', 'referencegrants'];
const lease = { namespace: 'kube-system', name: 'orrery-ingress-controller' };

/** Waits for the first Ingress and for the Gateway API's definitions, and only then loads what serves them. */
export class IngressController implements TrafficCarrier {
  readonly checkName = 'ingresses';
  private readonly startup: Startup;
  private readonly context: ControllerContext;
  private readonly parts = new Map<'ingresses' | 'gateways', EntranceKeeper>();
  private readonly leadership: Leadership;

  constructor(config: IngressConfig, manager: Manager) {
    const { cluster, informers, startup, metrics } = manager;
    this.leadership = manager.leadership({ lease, leaderElect: config.serverNode !== undefined });
    this.startup = startup;
    this.context = {
      config,
      api: cluster.api,
      host: cluster.host,
      informers,
      leadership: this.leadership,
      metrics: new ProxyMetrics(metrics, cluster.host.clock),
    };
  }

  async onApplicationBootstrap(): Promise<void> {
    const { startup, parts } = this;
    const { informers, host } = this.context;
    const awaited = [informers.for(Ingress), informers.for(CustomResourceDefinition)];
    const sync = new CoalescedSync(() => this.runNeededParts(), host.timers, host.logger);
    await startup.run({ stop: () => this.leadership.stop() });
    await startup.run(sync);
    await startup.run({ stop: async () => void (await Promise.all([...parts.values()].map((part) => part.stop()))) });
    await startup.run(informers);
    for (const informer of awaited) await startup.run(informer.onChange(() => sync.request()));
  }

  async catchUpWith({ endpointSlicesRevision }: controlv1.CatchUp): Promise<void> {
    if (this.parts.size === 0) return;
    await this.context.informers.for(EndpointSlice).caughtUp(String(endpointSlicesRevision), this.startup.signal);
  }

  health(): string | undefined {
    return this.context.informers.problem;
  }

  private async runNeededParts(): Promise<void> {
    const { context, parts } = this;
    if (!parts.has('ingresses') && context.informers.for(Ingress).lister.list().length > 0) {
      // Virtual time must not run on while a module is read.
      const { servedIngresses } = await holdTime(context.host.timers, import('./ingresses/served-ingresses.ts'));
      this.launch('ingresses', servedIngresses(context));
    }
    const versions = gatewayResources.map((resource) => this.servedVersion(resource));
    if (versions.includes(undefined)) {
      await parts.get('gateways')?.stop();
      parts.delete('gateways');
    } else if (!parts.has('gateways')) {
      const { servedGateways } = await holdTime(context.host.timers, import('./gateways/served-gateways.ts'));
      this.launch(
        'gateways',
        servedGateways(context, (resource) => this.servedVersion(resource) ?? 'v1'),
      );
    }
  }

  /** The start is not awaited: it lasts until the part's resources can be listed, or until the part is stopped. */
  private launch(name: 'ingresses' | 'gateways', part: EntranceKeeper): void {
    if (this.startup.signal.aborted) return;
    this.parts.set(name, part);
    // Not earlier: a cluster without Ingresses need not renew a Lease.
    this.leadership.start((term) => this.lead(term));
    part.start().catch((error: unknown) => this.context.host.logger.info('a part has not started', { name, error }));
  }

  private async lead(term: AbortSignal): Promise<void> {
    if (term.aborted) return;
    for (const part of this.parts.values()) part.replan();
    await new Promise((resolve) => term.addEventListener('abort', resolve));
  }

  private servedVersion(resource: string): string | undefined {
    const { lister } = this.context.informers.for(CustomResourceDefinition);
    const definition = lister.get({ namespace: '', name: `${resource}.${gatewayGroup}` });
    if (!definition?.status.conditions?.some(({ type, status }) => type === 'Established' && status === 'True'))
      return undefined;
    return ['v1', 'v1beta1'].find((version) =>
      definition.spec.versions.some(({ name, served }) => served && name === version),
    );
  }
}
