import { familyOf, type IpFamily } from '@orrery/packet-filter';
import type { Processes } from '@orrery/runtime';
import { hardwareAddressOf } from '../addresses/addresses.ts';
import { type NodeNetwork, NodeNetworkError, type TunnelEnd, tunnelDevice, type Uplink } from './node-network.ts';
import { addressFlags, addTunnel, routeProtocol, tunnelAddress, tunnelCommands } from './tunnel-commands.ts';

/** As `ip -json address` tells it. */
interface ShownLink {
  readonly ifname: string;
  readonly mtu: number;
  readonly addr_info: readonly { readonly local: string; readonly prefixlen: number }[];
}

const familyFlags = { IPv4: '-4', IPv6: '-6' };

/** The node's network through the `ip` command, in this process' network namespace or, with `prefix`, in another one. */
export class IpNodeNetwork implements NodeNetwork {
  /** `prefix`: a command that runs its arguments elsewhere, such as `ip netns exec NAME`. */
  constructor(
    private readonly processes: Processes,
    private readonly prefix: readonly string[] = [],
  ) {}

  async ensureBridge(name: string, address: string): Promise<void> {
    // Without a fixed hardware address a bridge borrows a port's, and pods go on sending there when that port has gone.
    const fixed = familyOf(address) === 'IPv4' ? ['address', hardwareAddressOf(address)] : [];
    if (!(await this.hasLink(name))) await this.ip('link', 'add', name, ...fixed, 'type', 'bridge');
    await this.ip('address', 'replace', address, 'dev', name, ...addressFlags(address));
    await this.ip('link', 'set', name, 'up');
  }

  async filterBridge(name: string): Promise<void> {
    await this.ip('link', 'set', name, 'type', 'bridge', 'nf_call_iptables', '1', 'nf_call_ip6tables', '1');
    // The kernel accepts the option without the module too.
    await this.run(['ls', '/proc/sys/net/bridge']);
  }

  async ensureSink(name: string, cidrs: readonly string[], source: string): Promise<void> {
    // A bridge without ports leads nowhere, as a dummy device would; but every kernel that can run pods here has bridges.
    if (!(await this.hasLink(name))) await this.ip('link', 'add', name, 'type', 'bridge');
    await this.ip('link', 'set', name, 'up');
    for (const cidr of cidrs) await this.ip('route', 'replace', cidr, 'dev', name, 'src', source);
  }

  async ensureRoute(cidr: string, via: string): Promise<void> {
    await this.ip('route', 'replace', cidr, 'via', via, 'proto', routeProtocol);
  }

  async routes(family: IpFamily): Promise<Map<string, string>> {
    const shown = await this.show<{ dst: string; gateway: string }>(
      familyFlags[family],
      'route',
      'show',
      'proto',
      routeProtocol,
    );
    return new Map(shown.map(({ dst, gateway }) => [dst, gateway]));
  }

  async uplink(address?: string): Promise<Uplink | undefined> {
    const [links, [route]] = await Promise.all([
      this.show<ShownLink>('address'),
      address === undefined ? this.show<{ dev?: string }>('route', 'show', 'default') : [],
    ]);
    const link = links.find(
      ({ ifname, addr_info }) => ifname === route?.dev || addr_info.some(({ local }) => local === address),
    );
    return link && { mtu: link.mtu, subnets: link.addr_info.map(({ local, prefixlen }) => `${local}/${prefixlen}`) };
  }

  async ensureTunnel(own: TunnelEnd, mtu: number, peers: readonly TunnelEnd[]): Promise<void> {
    const { exitCode, stdout } = await this.start(['ip', 'link', 'show', tunnelDevice]);
    if (exitCode !== 0) await this.ip(...addTunnel);
    // Only where it differs: setting it makes the device forget its neighbours.
    if (!stdout.includes(tunnelAddress(own))) await this.ip('link', 'set', tunnelDevice, 'address', tunnelAddress(own));
    // With -force, the wrong line of one peer does not cut off those after it.
    for (const [program, lines] of Object.entries(tunnelCommands(own, mtu, peers)))
      await this.run([program, '-force', '-batch', '-'], `${lines.join('\n')}\n`);
  }

  async removeRoute(cidr: string): Promise<void> {
    const { stdout } = await this.start(['ip', familyFlags[familyOf(cidr)], 'route', 'show', 'exact', cidr]);
    if (stdout.trim() !== '') await this.ip('route', 'del', cidr);
  }

  async removeLink(name: string): Promise<void> {
    if (await this.hasLink(name)) await this.ip('link', 'del', name);
  }

  async setParameter(path: string, value: string): Promise<string> {
    const file = `/proc/sys/${path}`;
    const before = (await this.run(['cat', file])).trim();
    if (before === value) return before;
    const { exitCode, stderr } = await this.start(['sh', '-c', 'printf %s "$1" > "$2"', 'sh', value, file]);
    if (exitCode !== 0) throw new NodeNetworkError(`setting the kernel parameter ${path} to ${value}`, stderr);
    return before;
  }

  private async hasLink(name: string): Promise<boolean> {
    return (await this.start(['ip', 'link', 'show', name])).exitCode === 0;
  }

  private async show<T>(...args: readonly string[]): Promise<T[]> {
    return JSON.parse((await this.run(['ip', '-json', ...args])) || '[]') as T[];
  }

  private async ip(...args: readonly string[]): Promise<void> {
    await this.run(['ip', ...args]);
  }

  private async run(command: readonly string[], input?: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.start(command, input);
    if (exitCode !== 0) throw new NodeNetworkError(command.join(' '), stderr);
    return stdout;
  }

  private start(command: readonly string[], input?: string) {
    const [program = '', ...args] = [...this.prefix, ...command];
    return this.processes.run(program, args, input === undefined ? {} : { input });
  }
}
