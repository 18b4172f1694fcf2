import { EndpointSlice, isConflict, isNotFound, Node, Service } from '@orrery/api/objects';
import {
  type ApiClient,
  ApiEventRecorder,
  CoalescedSync,
  type EventRecorder,
  type Informer,
  type Informers,
} from '@orrery/client';
import { type Host, systemProcesses } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import { type Assignment, addressesOf, planAddresses } from './addresses/plan-addresses.ts';
import type { LoadBalancerConfig } from './load-balancer-config.ts';
import { MachineRoutes } from './routes/machine-routes.ts';
import { servingNodes } from './routes/serving-nodes.ts';

/** Keeps the addresses of load balancers in their services' status, and the machine's routes to them. */
export class LoadBalancers {
  readonly checkName = 'load balancers';
  private readonly startup = new Startup();
  private readonly services: Informer<Service>;
  private readonly slices: Informer<EndpointSlice>;
  private readonly nodes: Informer<Node>;
  private readonly routes: MachineRoutes;
  private readonly events: EventRecorder;
  private readonly sync: CoalescedSync;
  /** The problem that each service, by uid, has an event for. */
  private told = new Map<string, string>();

  constructor(
    private readonly config: LoadBalancerConfig,
    private readonly api: ApiClient,
    private readonly informers: Informers,
    host: Host,
  ) {
    const service = ({ metadata }: EndpointSlice) => [
      `${metadata.namespace}/${metadata.labels?.['kubernetes.io/service-name']}`,
    ];
    this.services = informers.for(Service);
    this.slices = informers.for(EndpointSlice, { indexes: { service } });
    this.nodes = informers.for(Node);
    this.routes = new MachineRoutes(host.processes ?? systemProcesses, config.cidr);
    this.events = new ApiEventRecorder(api, host, { component: 'load-balancer' });
    this.sync = new CoalescedSync(() => this.apply(), host.timers, host.logger);
  }

  async onApplicationBootstrap(): Promise<void> {
    const { startup, sync } = this;
    await startup.run(this.informers);
    await startup.run(sync);
    for (const informer of [this.services, this.slices, this.nodes])
      await startup.run(informer.onChange(() => sync.request()));
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  health(): string | undefined {
    return this.informers.problem;
  }

  private async apply(): Promise<void> {
    const assignments = planAddresses(this.services.lister.list(), this.config.cidr);
    this.tellProblems(assignments);
    await this.route(assignments);
    const outcomes = await Promise.allSettled(assignments.map((assignment) => this.writeStatus(assignment)));
    for (const outcome of outcomes) {
      // A service that has changed or gone causes another round by itself.
      if (outcome.status === 'rejected' && !isConflict(outcome.reason) && !isNotFound(outcome.reason))
        throw outcome.reason;
    }
  }

  private tellProblems(assignments: readonly Assignment[]): void {
    const failed = assignments.filter((assignment) => 'problem' in assignment);
    for (const { service, problem } of failed) {
      if (this.told.get(service.metadata.uid) !== problem)
        this.events.event(service, 'Warning', 'SyncLoadBalancerFailed', `Error syncing load balancer: ${problem}`);
    }
    this.told = new Map(failed.map(({ service, problem }) => [service.metadata.uid, problem]));
  }

  private async route(assignments: readonly Assignment[]): Promise<void> {
    const { nodeAddresses } = this.config;
    if (nodeAddresses === undefined) return;
    const nodes = this.nodes.lister.list().filter(({ metadata }) => Object.hasOwn(nodeAddresses, metadata.name));
    const choices = new Map<string, string[]>();
    for (const { service, ip } of assignments.filter((assignment) => 'ip' in assignment)) {
      const slices = this.slices.lister.byIndex('service', `${service.metadata.namespace}/${service.metadata.name}`);
      choices.set(
        ip,
        servingNodes(service, slices, nodes).flatMap((node) => nodeAddresses[node] ?? []),
      );
    }
    await this.routes.keep(choices);
  }

  private async writeStatus(assignment: Assignment): Promise<void> {
    const { service } = assignment;
    const ip = 'ip' in assignment ? assignment.ip : undefined;
    if (ip === addressesOf(service)[0]) return;
    const loadBalancer = ip === undefined ? {} : { ingress: [{ ip, ipMode: 'VIP' }] };
    const written = await this.api.updateStatus(Service, { ...service, status: { ...service.status, loadBalancer } });
    // The next plan must see that the address is taken.
    await this.services.caughtUp(written.metadata.resourceVersion, this.startup.signal);
  }
}
