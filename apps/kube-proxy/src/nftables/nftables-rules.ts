import type { Endpoint, RoutedPort } from '@orrery/api/routing';
import { hostPort } from '@orrery/api/routing';
import { familyOf } from '@orrery/packet-filter';
import { nftFamily } from '../data-plane/kernel-names.ts';
import { masqueradeMark } from '../iptables-rules/fixed-chains.ts';
import type { NftObject } from './nft-steps.ts';

export interface NftSettings {
  readonly clusterCidr: string;
  /** What picks the endpoint. For `ipvs` the rules only refuse, drop and masquerade, and let the other packets pass. */
  readonly picker: 'nftables' | 'ipvs';
}

/** Begins the name of each set that remembers an endpoint's clients. */
export const clientsPrefix = 'clients-';

const markMasquerade = `meta mark set meta mark | ${masqueradeMark}`;
const ipOf = (address: string): string => nftFamily(familyOf(address));
const typeOf = (address: string): string => `${familyOf(address).toLowerCase()}_addr`;
const chain = (name: string, rules: string[]): NftObject => ({ kind: 'chain', name, rules });

/** What a table holds without any service. A connection finds its service in a verdict map, in the same time however many there are. */
export function commonObjects({ clusterCidr }: NftSettings): NftObject[] {
  const [ip, address] = [ipOf(clusterCidr), typeOf(clusterCidr)];
  const hooked = (hook: string, priority: number, rules: string[]): NftObject => ({
    kind: 'chain',
    name: hook,
    head: `type nat hook ${hook} priority ${priority};`,
    rules,
  });
  const port = 'inet_proto . inet_service : verdict;';
  return [
    { kind: 'map', name: 'cluster-ports', head: `type ${address} . ${port}` },
    { kind: 'map', name: 'external-ports', head: `type ${address} . ${port}` },
    { kind: 'map', name: 'node-ports', head: `type ${port}` },
    { kind: 'set', name: 'cluster-ips', head: `type ${address};` },
    { kind: 'set', name: 'hairpins', head: `type ${address} . ${address};` },
    hooked('prerouting', -100, ['jump services']),
    // With ipvs the node connects from the cluster IP itself, so the reset that refuses it goes to a cluster IP too, and must pass.
    hooked('output', -100, ['ct direction original jump services']),
    hooked('postrouting', 100, [
      `meta mark & ${masqueradeMark} != 0 meta mark set meta mark ^ ${masqueradeMark} masquerade fully-random`,
      // A pod that reaches itself through its service would answer itself past the translation.
      `oifname != "lo" ${ip} saddr . ${ip} daddr @hairpins masquerade`,
    ]),
    // A reply that connection tracking takes for invalid is not translated back, and the client would reset the connection.
    { kind: 'chain', name: 'forward', head: 'type filter hook forward priority 0;', rules: ['ct state invalid drop'] },
    chain('refuse', ['meta l4proto tcp reject with tcp reset', 'reject']),
    chain('services', [
      `${ip} saddr != ${clusterCidr} ${ip} daddr @cluster-ips ${markMasquerade}`,
      `${ip} daddr . meta l4proto . th dport vmap @cluster-ports`,
      `${ip} daddr @cluster-ips goto refuse`,
      `${ip} daddr . meta l4proto . th dport vmap @external-ports`,
      `${ip} daddr != ${ip === 'ip' ? '127.0.0.0/8' : '::1'} fib daddr type local meta l4proto . th dport vmap @node-ports`,
    ]),
  ];
}

/** What one port of a service adds to the table. */
export function portObjects(port: RoutedPort, settings: NftSettings): NftObject[] {
  return new PortPlan(port, settings).objects();
}

/** The private methods return a verdict, and note the chains and sets that it needs. */
class PortPlan {
  private readonly needed: NftObject[] = [];
  private readonly ip: string;
  private readonly id: string;

  constructor(
    private readonly port: RoutedPort,
    private readonly settings: NftSettings,
  ) {
    this.ip = ipOf(port.clusterIp);
    this.id = `${port.name.replace(':', '/')}/${port.protocol}`;
  }

  objects(): NftObject[] {
    const { clusterIp, protocol, port, nodePort, externalIps, guardedIps, internalLocal, all } = this.port;
    const element = (name: string, key: string, verdict?: string) =>
      this.needed.push({ kind: 'element', name, key, verdict });
    element('cluster-ips', clusterIp);
    element(
      'cluster-ports',
      `${clusterIp} . ${protocol} . ${port}`,
      this.toEndpoints(internalLocal ? 'local' : 'cluster'),
    );
    for (const { ip, elsewhere } of all) if (!elsewhere) element('hairpins', `${ip} . ${ip}`);
    if (nodePort === 0 && externalIps.length === 0) return this.needed;
    const outside = this.fromOutside();
    if (nodePort > 0) element('node-ports', `${protocol} . ${nodePort}`, outside);
    for (const ip of externalIps)
      element(
        'external-ports',
        `${ip} . ${protocol} . ${port}`,
        guardedIps.includes(ip) ? this.guarded(outside) : outside,
      );
    return this.needed;
  }

  private guarded(verdict: string): string {
    return this.toChain('firewall', [
      ...this.port.sourceRanges.map((range) => `${this.ip} saddr ${range} ${verdict}`),
      'drop',
    ]);
  }

  /** With `externalTrafficPolicy: Local` clients from outside keep their address; pods and the node itself reach all endpoints. */
  private fromOutside(): string {
    if (!this.port.externalLocal) return this.toChain('external', [`${markMasquerade} ${this.toEndpoints('cluster')}`]);
    const anywhere = this.toEndpoints('cluster', 'nftables');
    return this.toChain('external', [
      `${this.ip} saddr ${this.settings.clusterCidr} ${anywhere}`,
      `fib saddr type local ${markMasquerade} ${anywhere}`,
      this.toEndpoints('local'),
    ]);
  }

  /** One rule for each endpoint. A map for each service would make the kernel's work grow with the square of their number. */
  private toEndpoints(policy: 'cluster' | 'local', picker = this.settings.picker): string {
    const { [policy]: endpoints, cluster, protocol, affinitySeconds } = this.port;
    if (endpoints.length === 0) return cluster.length === 0 ? 'goto refuse' : 'drop';
    if (picker === 'ipvs') return 'accept';
    const translate = (endpoint: Endpoint) => `meta l4proto ${protocol} dnat to ${hostPort(endpoint)}`;
    const spread = (action: (endpoint: Endpoint) => string) =>
      endpoints.map((endpoint, index) => `${oneIn(endpoints.length - index)}${action(endpoint)}`);
    if (affinitySeconds === 0) return this.toChain(policy, spread(translate));

    const clients = ({ ip, port }: Endpoint) => `${clientsPrefix}${this.id}/${ip.replaceAll(':', '.')}/${port}`;
    const remember = (endpoint: Endpoint) =>
      `update @${clients(endpoint)} { ${this.ip} saddr timeout ${affinitySeconds}s } ${translate(endpoint)}`;
    const head = `type ${typeOf(this.port.clusterIp)}; flags dynamic,timeout;`;
    for (const endpoint of endpoints) this.needed.push({ kind: 'set', name: clients(endpoint), head, isDynamic: true });
    return this.toChain(policy, [
      ...endpoints.map((endpoint) => `${this.ip} saddr @${clients(endpoint)} ${remember(endpoint)}`),
      ...spread(remember),
      // Clients for which the sets have no room are served without affinity.
      ...spread(translate),
    ]);
  }

  private toChain(kind: string, rules: string[]): string {
    this.needed.push(chain(`${kind}-${this.id}`, rules));
    return `goto ${kind}-${this.id}`;
  }
}

function oneIn(count: number): string {
  return count > 1 ? `numgen random mod ${count} == 0 ` : '';
}
