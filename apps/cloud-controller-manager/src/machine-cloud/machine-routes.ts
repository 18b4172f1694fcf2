import type { Processes } from '@orrery/runtime';

/** The machine's routes from single addresses to nodes. They outlast this process, and end with the cluster's bridge. */
export class MachineRoutes {
  constructor(private readonly processes: Processes) {}

  /** The address stays with its node as long as it can, because that one tracks the open connections. */
  async leadToOne(ip: string, nodes: readonly string[]): Promise<void> {
    const [present] = JSON.parse(await this.ip('-json', 'route', 'show', ip)) as { gateway?: string }[];
    if (!nodes.includes(present?.gateway ?? '')) await this.leadToAll(ip, nodes.slice(0, 1));
  }

  /** The kernel spreads connections over the nodes by a hash. Without nodes the route is removed. */
  async leadToAll(ip: string, nodes: readonly string[]): Promise<void> {
    if (nodes.length === 0) await this.ip('route', 'flush', 'exact', `${ip}/32`);
    else await this.ip('route', 'replace', ip, ...nodes.flatMap((node) => ['nexthop', 'via', node]));
  }

  private async ip(...args: string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.processes.run('ip', args);
    if (exitCode !== 0) throw new Error(`ip ${args.join(' ')} failed: ${stderr.trim()}`);
    return stdout;
  }
}
