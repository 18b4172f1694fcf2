import { EndpointSlice, Node, Service } from '@orrery/api/objects';
import { CoalescedSync, type Informer, type Informers } from '@orrery/client';
import { type PacketFilter, RuleKeeper, removeChains, ruleCheckInterval } from '@orrery/packet-filter';
import type { Host } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import { endpointsByPort } from '../endpoints/endpoints.ts';
import { HealthCheckPorts } from '../health-checks/health-check-ports.driver.ts';
import { healthChecks } from '../health-checks/health-checks.ts';
import { isDynamicChain } from '../iptables-rules/chain-names.ts';
import { fixedChains, jumps } from '../iptables-rules/fixed-chains.ts';
import { iptablesRules } from '../iptables-rules/iptables-rules.ts';
import { servicePorts } from '../service-ports/service-ports.ts';
import type { FlowCleaner } from '../udp-flows/flow-cleaner.ts';
import { udpFronts } from '../udp-flows/stale-flows.ts';

/** What a proxier works with. */
export interface ProxierParts {
  readonly nodeName: string;
  readonly clusterCidr: string;
  readonly informers: Informers;
  readonly packetFilter: PacketFilter;
  readonly flows: FlowCleaner | undefined;
  readonly networkNamespace: string | undefined;
  readonly host: Host;
}

/** Keeps the node's packet filter as services and their endpoints want it. */
export class Proxier {
  readonly checkName = 'rules';
  private readonly services: Informer<Service>;
  private readonly slices: Informer<EndpointSlice>;
  private readonly sync: CoalescedSync;
  private readonly startup = new Startup();
  private readonly node: Informer<Node>;
  private readonly rules: RuleKeeper;
  private readonly healthPorts: HealthCheckPorts;

  constructor(private readonly parts: ProxierParts) {
    this.services = parts.informers.for(Service);
    this.slices = parts.informers.for(EndpointSlice);
    this.node = parts.informers.for(Node, { fieldSelector: `metadata.name=${parts.nodeName}` });
    this.rules = new RuleKeeper(parts.packetFilter, isOwnChain, jumps);
    this.healthPorts = new HealthCheckPorts(
      parts.networkNamespace,
      () => this.sync.problem === undefined,
      parts.host.logger,
    );
    this.sync = new CoalescedSync(() => this.apply(), parts.host.timers, parts.host.logger);
  }

  /** Resolves when the rules for what exists now have been tried. */
  async onApplicationBootstrap(): Promise<void> {
    const { services, slices, sync, startup } = this;
    await startup.run(this.parts.informers);
    await startup.run(this.healthPorts);
    await startup.run(sync);
    await startup.run(services.onChange(() => sync.request()));
    await startup.run(slices.onChange(() => sync.request()));
    await startup.run(
      this.node.onChange(({ previous, current }) => {
        if (zoneOf(previous) !== zoneOf(current)) sync.request();
      }),
    );
    const check = (): void => {
      this.rules.doubt();
      sync.request();
    };
    await startup.open(
      async () => this.parts.host.timers.every(ruleCheckInterval, check),
      (timer) => timer.cancel(),
    );
    sync.request();
    await sync.settled();
  }

  /** Leaves the rules in place: connections go on while the proxy restarts. `cleanupKubeProxy` takes them away. */
  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  health(): string | undefined {
    return this.parts.informers.problem ?? this.sync.problem;
  }

  private async apply(): Promise<void> {
    const { nodeName, clusterCidr, flows } = this.parts;
    const ports = servicePorts(this.services.lister.list());
    const endpoints = endpointsByPort(this.slices.lister.list(), nodeName);
    const topology = { nodeName, zone: zoneOf(this.node.lister.get({ namespace: '', name: nodeName })) };
    await this.rules.write(iptablesRules({ ports, endpoints, clusterCidr, topology }));
    await flows?.clean(udpFronts(ports, endpoints));
    await this.healthPorts.serve(healthChecks(ports, endpoints));
  }
}

function zoneOf(node: Node | undefined): string | undefined {
  return node?.metadata.labels?.['topology.kubernetes.io/zone'];
}

function isOwnChain(chain: string): boolean {
  return fixedChains.includes(chain) || isDynamicChain(chain);
}

/** Takes every rule and chain of kube-proxy away from a packet filter. */
export async function cleanupKubeProxy(packetFilter: PacketFilter): Promise<void> {
  for (const jump of jumps) await packetFilter.removeJump(jump);
  await removeChains(packetFilter, ['filter', 'nat'], isOwnChain);
}
