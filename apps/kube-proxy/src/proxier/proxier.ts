import { CoalescedSync } from '@orrery/client';
import { FlushMonitor, familyOf, type IpFamily, ruleCheckInterval } from '@orrery/packet-filter';
import type { controlv1 } from '@orrery/proto';
import type { Manager, TrafficCarrier } from '@orrery/service';
import type { Announcer } from '../announcements/announcer.ts';
import type { DataPlane } from '../data-plane/data-plane.ts';
import { type HealthCheck, healthAnswer, healthCheck } from '../health-checks/health-checks.ts';
import type { HttpPort } from '../health-checks/http-port.ts';
import type { HttpPorts } from '../health-checks/http-ports.driver.ts';
import type { ProxyStatus } from '../health-checks/proxy-status.ts';
import type { ActiveConfig } from '../kube-proxy-config.ts';
import { dataPlane } from '../modes/data-planes.ts';
import { proxyModeObstacle } from '../modes/mode-obstacle.ts';
import type { NodePrograms } from '../node-programs/node-programs.ts';
import { resetConnections } from '../server-endpoints/reset-connections.ts';
import { ChangeMetrics } from './change-metrics.ts';
import type { ServiceChanges } from './service-changes.ts';
import { settleIn } from './settle-in.ts';

/** Reading all rules back holds up changes, for seconds with 10,000 services: with more than these it is done less often. */
const servicesPerInterval = 2000;

/**
 * Keeps the node's data planes, one for each IP family, as services and their endpoints want them. Rules stay when it stops, so that connections survive
 * a restart; `removeServiceRules` removes them.
 */
export class Proxier implements TrafficCarrier {
  readonly checkName = 'rules';
  private readonly planes = new Map<IpFamily, DataPlane>();
  private readonly checks = new Map<string, HealthCheck>();
  private readonly sync: CoalescedSync;
  /** Follows each `sync`. It starts programs for which neither rules nor the start should wait. */
  private readonly followUp: CoalescedSync;
  private readonly metrics: ChangeMetrics;
  private intervalsPassed = 0;
  private settling: Promise<void> | undefined;

  constructor(
    private readonly config: ActiveConfig,
    private readonly manager: Manager,
    private readonly changes: ServiceChanges,
    private readonly programs: NodePrograms,
    private readonly status: ProxyStatus,
    private readonly httpPorts: HttpPorts,
    private readonly announcer: Announcer | undefined,
  ) {
    const { clock, timers, logger } = manager.cluster.host;
    this.metrics = new ChangeMetrics(manager.metrics, clock, clusterCidrsOf(config).map(familyOf));
    this.sync = new CoalescedSync(() => this.apply(), timers, logger);
    this.followUp = new CoalescedSync(() => this.afterRules(), timers, logger);
  }

  /** Resolves when the rules for what exists now have been tried. */
  async onApplicationBootstrap(): Promise<void> {
    const { sync, programs } = this;
    const { cluster, informers, startup } = this.manager;
    await this.openPlanes();
    for (const part of [informers, this.httpPorts, this.announcer, this.followUp, sync])
      if (part) await startup.run(part);
    await this.changes.follow(startup, this.metrics, () => sync.request());
    await startup.open(
      async () => cluster.host.timers.every(ruleCheckInterval, () => this.check()),
      (timer) => timer.cancel(),
    );
    if (!this.config.packetFilter && ['iptables', 'userspace'].includes(this.config.mode))
      await startup.run(new FlushMonitor(programs.processes, programs.prefix, cluster.host, () => this.suspect()));
    sync.request();
    await sync.settled();
  }

  async catchUpWith({ endpointSlicesRevision }: controlv1.CatchUp): Promise<void> {
    await this.changes.slicesCaughtUp(endpointSlicesRevision, this.manager.startup.signal);
    await this.sync.settled();
  }

  health(): string | undefined {
    return this.manager.informers.problem ?? this.sync.problem;
  }

  private async openPlanes(): Promise<void> {
    const { programs, config } = this;
    const obstacle = await proxyModeObstacle(config.mode, programs.processes);
    if (obstacle) throw new Error(obstacle);
    const parts = { programs, logger: this.manager.cluster.host.logger, onLoss: () => this.sync.request() };
    for (const clusterCidr of clusterCidrsOf(config)) {
      const plane = await dataPlane(config.mode, { ...parts, clusterCidr, packetFilter: config.packetFilter });
      this.planes.set(familyOf(clusterCidr), plane);
      await this.manager.startup.run(plane);
    }
  }

  private check(): void {
    this.httpPorts.doubt();
    const intervals = Math.ceil(this.changes.serviceCount / servicesPerInterval) || 1;
    if (++this.intervalsPassed % intervals === 0) for (const plane of this.planes.values()) plane.doubt();
    this.sync.request();
  }

  private suspect(): void {
    for (const plane of this.planes.values()) plane.suspect?.();
    this.sync.request();
  }

  private async apply(): Promise<void> {
    const { changes } = this;
    const planes = [...this.planes].map(([family, plane]) => ({ family, plane, nodeIp: changes.nodeIp(family) }));
    const written = this.metrics.taken();
    for (const [service, key] of changes.take()) {
      const byFamily = planes.map(({ family }) => changes.ports(key, family));
      for (const [index, { plane, nodeIp }] of planes.entries()) plane.set(service, byFamily[index] ?? [], nodeIp);
      const check = healthCheck(key, byFamily);
      if (check) this.checks.set(service, check);
      else this.checks.delete(service);
    }
    const lost = changes.servers.takeLost();
    // One family's failure does not hold up the other.
    const errors: unknown[] = [];
    for (const { family, plane } of planes)
      await this.status
        .measure(family, () => plane.commit())
        .then(
          () => written(family),
          (error) => errors.push(error),
        );
    if (errors.length > 0) throw errors[0];
    this.followUp.request();
    this.announcer?.rulesWritten();
    if (!this.config.packetFilter) await resetConnections(this.programs, lost);
  }

  private async afterRules(): Promise<void> {
    const { config, planes, programs } = this;
    if (!config.packetFilter)
      this.settling ??= settleIn(config, [...planes.keys()], programs, this.manager.cluster.host.logger);
    await this.settling;
    await this.httpPorts.serve(this.wantedPorts());
  }

  private wantedPorts(): HttpPort[] {
    const { healthzPort = 0, metricsPort = 0 } = this.config;
    const bindAddress = this.config.healthzBindAddress ?? (this.planes.has('IPv6') ? '::' : '0.0.0.0');
    const isHealthy = () => this.sync.problem === undefined;
    const ports: HttpPort[] = [
      {
        purpose: 'health',
        bindAddress,
        port: healthzPort,
        answer: (path) => this.status.healthPage(path, isHealthy(), this.changes.node),
      },
      {
        purpose: 'metrics',
        bindAddress: '127.0.0.1',
        port: metricsPort,
        answer: (path) => this.status.metricsPage(path),
      },
    ];
    for (const [service, check] of this.checks)
      ports.push({
        purpose: `health of ${service}`,
        bindAddress,
        port: check.port,
        answer: () => healthAnswer(check, isHealthy()),
      });
    return ports.filter(({ port }) => port > 0);
  }
}

function clusterCidrsOf({ clusterCidr, secondClusterCidr }: ActiveConfig): string[] {
  return [clusterCidr, secondClusterCidr ?? []].flat();
}
