import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterCertificates } from '@orrery/service';
import { nodesOf } from '../../data-directory/cluster-record.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { clusterIdOf, ownServer } from '../../data-directory/server-list.ts';
import { OtherHost, type RemoteHost, remoteLauncher } from './other-host.driver.ts';

/** The addresses of the Nodes with Orrery's kubelet, by name, as a server has last seen them. */
export const nodeAddressesFile = 'node-addresses.json';

/** The hosts that a data directory knows. It reads only files, so it needs no quorum. Only a server with `--node-ip` knows others. */
export class ClusterHosts {
  private known: readonly OtherHost[] = [];

  constructor(private readonly root: string) {}

  /** The cluster has, or has had, several servers. */
  get hasGrown(): boolean {
    return readRecord(this.root).server !== undefined;
  }

  own(): RemoteHost {
    const { server, resolved: start } = readRecord(this.root);
    const node = (server && ownServer(server)?.node) ?? (start && nodesOf(start)[0]) ?? '';
    return { node, address: start?.nodeIps?.[0] ?? '', isServer: !start?.joined };
  }

  /** Servers first. A host stays the same object while it keeps its address. */
  others(): readonly OtherHost[] {
    const file = join(this.root, nodeAddressesFile);
    const nodes: Record<string, string> = statSync(file, { throwIfNoEntry: false })
      ? JSON.parse(readFileSync(file, 'utf8'))
      : {};
    const servers = (readRecord(this.root).server?.list.servers ?? []).map(({ node, address }) => ({
      node,
      address,
      isServer: true,
    }));
    const workers = Object.entries(nodes)
      .filter(([node]) => !servers.some((server) => server.node === node))
      .map(([node, address]) => ({ node, address, isServer: false }));
    const all = [...servers, ...workers];
    const own = all.length > 0 ? this.own() : undefined;
    this.known = own?.address ? all.filter(({ node }) => node !== own.node).map((host) => this.reach(host)) : [];
    return this.known;
  }

  otherServers(): OtherHost[] {
    return this.others().filter(({ isServer }) => isServer);
  }

  other(node: string): OtherHost | undefined {
    return this.others().find((host) => host.node === node);
  }

  /** The hosts that may run an instance, going by its name. */
  candidatesFor(instance: string): OtherHost[] {
    const numbered = readRecord(this.root).server?.list.servers.find(({ number }) => instance.endsWith(`-${number}`));
    return this.others().filter(({ node }) => node === numbered?.node || instance.endsWith(`-${node}`));
  }

  private reach(host: RemoteHost): OtherHost {
    const isSame = ({ node, address, isServer }: RemoteHost) =>
      node === host.node && address === host.address && isServer === host.isServer;
    // For each connection, since certificates are renewed.
    const connect = async () => {
      const { authority, admin }: ClusterCertificates = JSON.parse(
        readFileSync(join(this.root, 'certificates.json'), 'utf8'),
      );
      const clusterId = clusterIdOf(readRecord(this.root).server?.list);
      return remoteLauncher({ ...host, clusterId }, authority.certificate, admin).connect();
    };
    return this.known.find(isSame) ?? new OtherHost(host, connect);
  }
}
