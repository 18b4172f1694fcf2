import type { Processes } from '@orrery/runtime';

/** The machine's routes from single addresses of a range to nodes. They outlast this process, and end with the cluster's bridge. */
export class MachineRoutes {
  private known: ReadonlyMap<string, string> | undefined;

  constructor(
    private readonly processes: Processes,
    private readonly cidr: string,
  ) {}

  /** Routes each address to one of its nodes' addresses. It stays with its node as long as it can, because that one tracks the open connections. */
  async keep(choices: ReadonlyMap<string, readonly string[]>): Promise<void> {
    const present = this.known ?? (await this.read());
    const wanted = new Map<string, string>();
    for (const [ip, nodes] of choices) {
      const via = nodes.find((node) => node === present.get(ip)) ?? nodes[0];
      if (via !== undefined) wanted.set(ip, via);
    }
    const lines = [
      ...[...wanted]
        .filter(([ip, via]) => present.get(ip) !== via)
        .map(([ip, via]) => `route replace ${ip} via ${via}\n`),
      ...[...present.keys()].filter((ip) => !wanted.has(ip)).map((ip) => `route del ${ip}\n`),
    ];
    // A failure leaves some of the lines done.
    this.known = undefined;
    if (lines.length > 0) await this.ip(['-batch', '-'], lines.join(''));
    this.known = wanted;
  }

  private async read(): Promise<Map<string, string>> {
    const routes = JSON.parse(await this.ip(['-json', 'route', 'show', 'root', this.cidr])) as {
      dst: string;
      gateway?: string;
    }[];
    return new Map(routes.flatMap(({ dst, gateway }) => (gateway ? [[dst, gateway]] : [])));
  }

  private async ip(args: readonly string[], input = ''): Promise<string> {
    const { exitCode, stdout, stderr } = await this.processes.run('ip', args, { input });
    if (exitCode !== 0) throw new Error(`ip ${args.join(' ')} failed: ${stderr.trim()}`);
    return stdout;
  }
}
