import {
  type ApiObject,
  type Draft,
  EndpointSlice,
  isAlreadyExists,
  keyOf,
  keyText,
  type ResourceType,
  Secret,
  Service,
} from '@orrery/api/objects';
import {
  ApiEventRecorder,
  type ApiWatcher,
  CoalescedSync,
  createInformers,
  guardedBy,
  type Informer,
  type Informers,
  type LeaseGuard,
  withCause,
} from '@orrery/client';
import type { Host, Milliseconds } from '@orrery/runtime';
import { probeTcp, Startup } from '@orrery/service';
import type { IngressConfig } from '../ingress-config.ts';
import { PolicyGate } from '../network-policy/policy-gate.ts';
import { BackendConnections } from '../proxy/backend-connections.driver.ts';
import { Outliers } from '../proxy/outliers.ts';
import type { ProxyMetrics } from '../proxy/proxy-metrics.ts';
import { EndpointPools, serviceOf } from '../references/endpoint-pools.ts';
import { References } from '../references/references.ts';
import type { Plan } from './entrance.ts';
import { type EntranceKind, entranceKindOf } from './entrance-objects.ts';
import { OpenPorts } from './open-ports.ts';
import { PlanWriter } from './plan-writer.ts';

export interface ControllerContext {
  readonly config: IngressConfig;
  readonly api: ApiWatcher;
  readonly host: Host;
  /** Of the resources that the service follows in the registry log. */
  readonly informers: Informers;
  readonly metrics: ProxyMetrics;
  /** Every instance serves requests and writes its own EndpointSlices. The leader writes all other objects. */
  readonly leadership: { readonly isLeader: boolean; readonly lease?: LeaseGuard | undefined };
}

/** Ingresses or Gateways. */
export interface EntranceSource {
  readonly kind: EntranceKind;
  /** Made at the start, where it is missing. */
  readonly ownClass: {
    readonly type: ResourceType<ApiObject>;
    readonly draft: Draft<ApiObject> & { readonly spec: object };
  };
  /** Each of their changes needs a new plan. */
  readonly informers: readonly Informer<ApiObject>[];
  plan(references: References): Plan;
}

/** A plan reads all objects, so the next one waits a multiple of its time: a burst of changes shares few plans. Endpoints do not wait. */
const restFactor = 20;
const restMax: Milliseconds = 500;

/** Serves what a source plans: keeps the ports and their routes, and the objects that tell of them. */
export class EntranceKeeper {
  private readonly startup = new Startup();
  /** Informers that ask the API server, and end with this keeper. */
  private readonly watches: Informers;
  private readonly source: EntranceSource;
  private readonly services: Informer<Service>;
  private readonly slices: Informer<EndpointSlice>;
  private readonly secrets: Informer<Secret>;
  private readonly gate: PolicyGate | undefined;
  private readonly pools: EndpointPools;
  private readonly ports: OpenPorts;
  private readonly writer: PlanWriter;
  private readonly sync: CoalescedSync;
  /** Of the last plan. */
  private references: References | undefined;
  private hasClass = false;
  private hasStarted = false;
  private restEnd: Milliseconds = 0;

  constructor(
    private readonly context: ControllerContext,
    source: (watches: Informers) => EntranceSource,
  ) {
    const { api, host, informers, config } = context;
    this.watches = createInformers({ api, host });
    this.source = source(this.watches);
    this.services = informers.for(Service, {
      indexes: { entrance: (service) => [entranceKindOf(service) ?? []].flat() },
    });
    this.slices = informers.for(EndpointSlice, { indexes: { service: (slice) => [serviceOf(slice)] } });
    this.secrets = this.watches.for(Secret, { fieldSelector: 'type=kubernetes.io/tls' });
    const [services, slices] = [this.services.lister, this.slices.lister];
    const events = new ApiEventRecorder(api, host, { component: 'ingress-controller' });
    if (config.bindAddress !== undefined && !config.ignoresNetworkPolicies)
      this.gate = new PolicyGate(config.advertiseAddress, this.watches, host);
    this.pools = new EndpointPools(services, slices, this.gate);
    this.ports = new OpenPorts(config, {
      host,
      pools: this.pools,
      connections: new BackendConnections(host.timers),
      metrics: context.metrics,
      ...(config.ejectsEndpoints && { outliers: new Outliers(host, probeTcp) }),
    });
    this.writer = new PlanWriter(this.source.kind, {
      events,
      services,
      slices,
      place: config,
    });
    this.sync = new CoalescedSync((triggers) => this.apply(triggers), host.timers, host.logger);
  }

  async start(): Promise<void> {
    const { startup, sync, pools } = this;
    this.context.host.death?.addEventListener('abort', () => this.ports.stop(), { signal: startup.signal });
    await this.context.informers.start();
    for (const part of [this.watches, this.gate, this.ports, sync]) if (part) await startup.run(part);
    await this.follow(this.services, (service) => pools.forget(keyText(keyOf(service))));
    await this.follow(this.slices, (slice) => pools.forget(serviceOf(slice)));
    await this.follow(this.secrets);
    for (const informer of this.source.informers) await startup.run(informer.onChange(() => sync.request()));
    this.hasStarted = true;
    sync.request();
  }

  replan(): void {
    if (this.hasStarted) this.sync.request();
  }

  stop(): Promise<void> {
    return this.startup.stop();
  }

  /** Plans anew when an object changes that is our own, or that the last plan has referred to. */
  private follow<T extends ApiObject>(informer: Informer<T>, onChange?: (object: T) => void): Promise<void> {
    return this.startup.run(
      informer.onChange(({ previous, current }) => {
        for (const object of [previous, current].filter((one) => one !== undefined)) {
          onChange?.(object);
          if (entranceKindOf(object) || this.references?.includes(object)) this.sync.request();
        }
      }),
    );
  }

  private async apply(triggers: readonly number[]): Promise<void> {
    const { clock, timers } = this.context.host;
    if (this.restEnd > clock.monotonic()) await timers.sleep(this.restEnd - clock.monotonic());
    const begun = clock.monotonic();
    this.references = new References(this.services.lister, this.secrets.lister);
    const plan = this.source.plan(this.references);
    const bound = await this.ports.keep(plan.entrances);
    this.restEnd = begun + Math.min((clock.monotonic() - begun) * restFactor, restMax);
    const api = withCause(this.context.api, { controller: 'ingress-controller', triggers });
    if (!this.context.leadership.isLeader) return this.writer.writeSlices(api, bound);
    const asLeader = guardedBy(api, this.context.leadership.lease);
    await this.writer.write(asLeader, plan, bound);
    if (this.hasClass) return;
    await asLeader.create(this.source.ownClass.type, this.source.ownClass.draft).catch((error: unknown) => {
      if (!isAlreadyExists(error)) throw error;
    });
    this.hasClass = true;
  }
}
