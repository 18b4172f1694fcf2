import { keyOf, keyText, type LoadBalancerIngress, type ObjectKey, type Service } from '@orrery/api/objects';
import type { Processes } from '@orrery/runtime';
import type { Cloud, Instance, LoadBalancer } from '../cloud.ts';
import type { MachineCloudConfig } from '../cloud-config.ts';
import { type Claim, chooseAddress, poolOf } from './choose-address.ts';
import { MachineRoutes } from './machine-routes.ts';

/** This machine as a cloud: its nodes are the instances, and a load balancer is a route to nodes, whose kube-proxy does the rest. */
export class MachineCloud implements Cloud {
  private readonly routes: MachineRoutes | undefined;
  /** Addresses by Service. The lasting record is the Services' status, which lags behind. */
  private readonly given = new Map<string, string>();

  /** `services` lists those of the type LoadBalancer. */
  constructor(
    private readonly config: MachineCloudConfig,
    private readonly services: () => readonly Service[],
    processes: Processes,
  ) {
    this.routes = config.nodeAddresses && new MachineRoutes(processes);
  }

  async instance(node: { readonly name: string; readonly providerID?: string }): Promise<Instance | undefined> {
    if (this.config.nodes === undefined) return undefined;
    const providerID = `${this.config.providerIdPrefix ?? 'orrery://'}${node.name}`;
    if (this.config.nodes.includes(node.name)) return { providerID, type: 'orrery', region: 'local', zone: 'local-a' };
    return node.providerID === providerID ? { state: 'gone' } : undefined;
  }

  async ensureLoadBalancer(balancer: LoadBalancer): Promise<LoadBalancerIngress[] | undefined> {
    const { own, others } = this.claims(balancer);
    const ip = chooseAddress({ ...own, wished: balancer.spec.loadBalancerIP }, others, this.config.cidr);
    if (ip === undefined) return undefined;
    this.given.set(keyText(balancer), ip);
    await this.unroute(
      own.held.filter((old) => old !== ip),
      others,
    );
    await this.route(ip, balancer);
    return [{ ip }];
  }

  async deleteLoadBalancer(service: ObjectKey): Promise<void> {
    const { own, others } = this.claims(service);
    await this.unroute(own.held, others);
    this.given.delete(keyText(service));
  }

  /** One node reaches all endpoints, unless the policy is Local. Affinity needs one node too: each remembers only its own clients. */
  private async route(ip: string, { spec, nodes }: LoadBalancer): Promise<void> {
    const known = new Map(Object.entries(this.config.nodeAddresses ?? {}));
    const addresses = nodes.flatMap(({ name }) => known.get(name) ?? []);
    if (spec.externalTrafficPolicy === 'Local' && spec.sessionAffinity !== 'ClientIP')
      await this.routes?.leadToAll(ip, addresses);
    else await this.routes?.leadToOne(ip, addresses);
  }

  /** A status may name any address: only the routes of our own are touched. */
  private async unroute(addresses: readonly string[], others: readonly Claim[]): Promise<void> {
    const isOwn = (ip: string) =>
      poolOf(this.config.cidr).includes(ip) && !others.some(({ held }) => held.includes(ip));
    for (const ip of addresses.filter(isOwn)) await this.routes?.leadToAll(ip, []);
  }

  private claims(key: ObjectKey): { own: Claim; others: Claim[] } {
    const claims = new Map<string, Claim>([...this.given].map(([id, ip]) => [id, { held: [ip] }]));
    for (const service of this.services()) {
      const id = keyText(keyOf(service));
      const inStatus = (service.status.loadBalancer?.ingress ?? []).map(({ ip = '' }) => ip);
      claims.set(id, {
        held: [...new Set([...(claims.get(id)?.held ?? []), ...inStatus])],
        wished: service.spec.loadBalancerIP,
      });
    }
    const own = claims.get(keyText(key)) ?? { held: [] };
    return { own, others: [...claims.values()].filter((claim) => claim !== own) };
  }
}
