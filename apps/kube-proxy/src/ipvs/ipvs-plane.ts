import type { RoutedPort } from '@orrery/api/routing';
import { addressesIn } from '@orrery/api/routing';
import { familyOf, type IpFamily } from '@orrery/packet-filter';
import { Claims } from '../data-plane/claims.ts';
import type { DataPlane } from '../data-plane/data-plane.ts';
import { ipvsDevice } from '../data-plane/kernel-names.ts';
import { NftablesPlane } from '../nftables/nftables-plane.ts';
import type { NodePrograms } from '../node-programs/node-programs.ts';
import { ipvsCommands, savedServers, type VirtualServer, virtualServers } from './virtual-servers.ts';

/** Masquerading needs tracked connections; flows and clients leave endpoints that are gone or have the weight 0. */
const parameters = ['conntrack', 'expire_nodest_conn', 'expire_quiescent_template'];

/** The mode `ipvs`. IPVS sees only packets to the node's own addresses, so a device holds those of the services. */
export class IpvsPlane implements DataPlane {
  private readonly servers = new Claims<VirtualServer>(({ id }) => id);
  private readonly addresses = new Claims<string>((address) => address);
  private readonly rules: NftablesPlane;
  private readonly family: IpFamily;
  private isDoubted = true;

  constructor(
    private readonly programs: NodePrograms,
    clusterCidr: string,
  ) {
    this.rules = new NftablesPlane(programs, { clusterCidr, picker: 'ipvs' });
    this.family = familyOf(clusterCidr);
  }

  set(service: string, ports: readonly RoutedPort[], nodeIp: string | undefined): void {
    this.rules.set(service, ports);
    this.servers.set(
      service,
      ports.flatMap((port) => virtualServers(port, nodeIp)),
    );
    this.addresses.set(
      service,
      ports.flatMap((port) => [port.clusterIp, ...port.externalIps]).filter((ip) => ip !== nodeIp),
    );
  }

  async commit(): Promise<void> {
    const { programs, isDoubted } = this;
    const suffix = `/${this.family === 'IPv4' ? 32 : 128} dev ${ipvsDevice}`;
    this.isDoubted = false;
    try {
      const present = isDoubted ? await this.prepare() : undefined;
      await this.rules.commit();
      await programs.feed(['ipvsadm', '--restore'], this.servers.takeChanges(present?.servers).flatMap(ipvsCommands));
      await programs.feed(
        ['ip', '-batch', '-'],
        this.addresses
          .takeChanges(present?.addresses)
          .map(({ before, after }) => `address ${after ? `replace ${after}` : `del ${before}`}${suffix}`),
      );
    } catch (error) {
      this.isDoubted = true;
      throw error;
    }
  }

  doubt(): void {
    this.isDoubted = true;
    this.rules.doubt();
  }

  /** Ensures device and parameters, and returns what the kernel holds. */
  private async prepare(): Promise<{ servers: VirtualServer[]; addresses: string[] }> {
    const { programs, family } = this;
    const servers = savedServers(await programs.output(['ipvsadm', '--save', '-n']), family);
    for (const name of parameters) await programs.setParameter(`ipv4/vs/${name}`, 1);
    const { exitCode, stdout } = await programs.attempt(['ip', '-brief', 'address', 'show', 'dev', ipvsDevice]);
    if (exitCode !== 0) await programs.output(['ip', 'link', 'add', ipvsDevice, 'type', 'dummy']);
    return { servers, addresses: addressesIn(family, stdout.split(/[\s/]+/)) };
  }
}
