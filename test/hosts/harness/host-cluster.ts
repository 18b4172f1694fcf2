import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UserProject } from '../../../tools/pack/user-project.ts';
import { eventually } from '../../support/eventually.ts';
import { type Outcome, repository, succeeded } from '../../support/orrery-command.ts';
import { addressOf, type Host } from './host.ts';
import { type HostNetwork, loadBalancerCidr } from './host-network.ts';

export type Role = 'server' | 'worker';
type Membership = { readonly role: Role; readonly restart: string[] };

/** What an operator types to build and change a cluster on a network's hosts. */
export class HostCluster {
  readonly network: HostNetwork;
  /** Runs HAProxy, through which its kubectl goes. */
  readonly client: Host;
  readonly proxyUrl: string;
  /** A directory that all hosts see. */
  readonly project: string;
  private readonly hosts = new Map<Host, Membership>();

  constructor(network: HostNetwork) {
    this.network = network;
    this.client = network.client;
    this.proxyUrl = `https://${this.client.address}:6443`;
    this.project = join(this.client.folder, 'project');
  }

  get members(): Host[] {
    return [...this.hosts.keys()];
  }

  get servers(): Host[] {
    return this.members.filter((host) => this.roleOf(host) === 'server');
  }

  roleOf(host: Host): Role {
    return this.entryOf(host).role;
  }

  server(except?: Host): Host {
    const server = this.servers.find((host) => host !== except && host.isRunning);
    if (server === undefined) throw new Error('no other server is running');
    return server;
  }

  /** Installs the checkout's package into `project`, and returns its binary. */
  async install(): Promise<string> {
    await new UserProject(this.project).installOrrery();
    return join(this.project, 'node_modules/.bin/orrery');
  }

  /** Starts the first server, and the example's HAProxy for the first three hosts. */
  async up(...flags: string[]): Promise<void> {
    const first = this.network.host(1);
    const addresses = [`--node-ip=${first.address}`, `--tls-san=${this.client.address}`];
    // Pods write their journals where the test reads them.
    await first.up(...addresses, `--load-balancer-cidr=${loadBalancerCidr}`, '--host-paths=host', ...flags);
    this.hosts.set(first, { role: 'server', restart: ['up'] });
    const kubeconfig = JSON.parse(await first.kubectl('config', 'view', '--flatten', '--minify', '-o=json'));
    kubeconfig.clusters[0].cluster.server = this.proxyUrl;
    const example = readFileSync(join(repository, 'examples/haproxy/haproxy.cfg'), 'utf8');
    await this.client.shell(
      'mkdir .orrery; echo "$1" > "$KUBECONFIG"; echo "$2" > haproxy.cfg; haproxy -D -f haproxy.cfg',
      JSON.stringify(kubeconfig),
      example.replaceAll(/192\.0\.2\.(\d)/g, (_, number) => addressOf(Number(number))),
    );
  }

  /** The arguments of the join command that `orrery token create` prints. */
  async invitation(role: Role, ...flags: string[]): Promise<string[]> {
    const kind = role === 'server' ? ['--control-plane'] : [];
    return succeeded(await this.server().orrery('token', 'create', ...kind, ...flags))
      .trim()
      .split(' ')
      .slice(1);
  }

  async join(host: Host, role: Role, ...flags: string[]): Promise<void> {
    const invitation = await this.invitation(role);
    succeeded(await host.orrery(...invitation, `--node-name=${host.nodeName}`, ...flags));
    this.hosts.set(host, { role, restart: invitation.slice(0, 2) });
  }

  /** For a host that has joined or left by other means. */
  record(host: Host, entry: Membership | undefined): void {
    if (entry) this.hosts.set(host, entry);
    else this.hosts.delete(host);
  }

  /** The arguments that start a host again. */
  startOf(host: Host): string[] {
    return this.entryOf(host).restart;
  }

  /** After a boot. */
  async restart(host: Host): Promise<void> {
    succeeded(await host.orrery(...this.startOf(host)));
  }

  /** The command fails for a host that `hasLeftovers`, but removes it all the same. */
  async removeHost(host: Host, { hasLeftovers = false } = {}): Promise<Outcome> {
    const outcome = await this.server(host).orrery('host', 'remove', host.nodeName);
    if (!hasLeftovers) succeeded(outcome);
    this.hosts.delete(host);
    return outcome;
  }

  /** Resolves when the nodes are exactly the members, each is Ready since its last boot, and all services are healthy. */
  async untilHealthy(): Promise<void> {
    const lines = this.members.map(async (host) => `${host.nodeName} ${await host.bootId()} True`);
    const expected = (await Promise.all(lines)).sort().join('\n');
    const fields = '{.metadata.name} {.status.nodeInfo.bootID} {.status.conditions[?(@.type=="Ready")].status}';
    await eventually('the cluster is healthy', async () => {
      const nodes = await this.client.kubectl('get', 'nodes', `-o=jsonpath={range .items[*]}${fields}{"\\n"}{end}`);
      if (nodes !== expected) throw new Error(`the nodes are\n${nodes}\ninstead of\n${expected}`);
      succeeded(await this.server().orrery('status', '--check'));
      return true;
    });
  }

  /** With `ORRERY_TEST_REPORTS`, first keeps the logs of the running hosts there. */
  async remove(): Promise<void> {
    const reports = process.env.ORRERY_TEST_REPORTS;
    try {
      if (reports === undefined) return;
      mkdirSync(reports, { recursive: true });
      for (const host of this.network.hosts.filter(({ isRunning }) => isRunning)) {
        const { stdout } = await host.run(['sh', '-c', 'tail -n 20000 .orrery/logs/*.log']);
        writeFileSync(join(reports, `${host.name}.log`), stdout);
      }
    } finally {
      await this.network.remove();
    }
  }

  private entryOf(host: Host) {
    const entry = this.hosts.get(host);
    if (entry === undefined) throw new Error(`${host.name} is not in the cluster`);
    return entry;
  }
}
