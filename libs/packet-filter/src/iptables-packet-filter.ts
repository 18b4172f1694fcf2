import type { Processes } from '@orrery/runtime';
import type { IpFamily } from './ip-family.ts';
import { type Jump, type PacketFilter, PacketFilterError, type Table } from './packet-filter.ts';

/** Seconds that a command waits while another program holds the packet filter's lock. */
const lockWait = '5';

/** The packet filter through Debian's `iptables`, in the network namespace of this process or, with `prefix`, in another one. */
export class IptablesPacketFilter implements PacketFilter {
  private readonly program: string;

  /** `prefix`: a command that runs its arguments elsewhere, such as `ip netns exec NAME`. */
  constructor(
    private readonly processes: Processes,
    private readonly prefix: readonly string[] = [],
    family: IpFamily = 'IPv4',
  ) {
    this.program = family === 'IPv4' ? 'iptables' : 'ip6tables';
  }

  async chains(table: Table): Promise<string[]> {
    const saved = await this.run([`${this.program}-save`, '-t', table]);
    return [...saved.matchAll(/^:(\S+) /gm)].map((match) => match[1] ?? '');
  }

  save(): Promise<string> {
    return this.run([`${this.program}-save`]);
  }

  async restore(input: string): Promise<void> {
    await this.run([`${this.program}-restore`, '--noflush', '--wait', lockWait], input);
  }

  async ensureJump(jump: Jump): Promise<void> {
    await this.addMissing(jump);
  }

  async ensureJumps(jumps: readonly Jump[]): Promise<boolean> {
    const saved = await this.save();
    const tables = new Map(saved.split(/^\*/m).map((text) => [text.slice(0, text.indexOf('\n')), text.split('\n')]));
    let hasAdded = false;
    // A rule that this version of iptables writes in other words is looked for by itself.
    for (const jump of jumps)
      if (!tables.get(jump.table)?.includes(savedForm(jump)) && (await this.addMissing(jump))) hasAdded = true;
    return hasAdded;
  }

  hasJump({ table, chain, rule }: Jump): Promise<boolean> {
    return this.holds(table, chain, rule);
  }

  async removeJump({ table, chain, rule }: Jump): Promise<void> {
    while (await this.holds(table, chain, rule)) {
      await this.run([this.program, '--wait', lockWait, '-t', table, '-D', chain, ...rule]);
    }
  }

  private async addMissing({ table, chain, rule }: Jump): Promise<boolean> {
    if (await this.holds(table, chain, rule)) return false;
    await this.run([this.program, '--wait', lockWait, '-t', table, '-I', chain, '1', ...rule]);
    return true;
  }

  /** `-C` fails as well when the jump's target does not exist, which also means that there is no such rule. */
  private async holds(table: Table, chain: string, rule: readonly string[]): Promise<boolean> {
    const { exitCode } = await this.start([this.program, '--wait', lockWait, '-t', table, '-C', chain, ...rule]);
    return exitCode === 0;
  }

  private async run(command: readonly string[], input?: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.start(command, input);
    if (exitCode !== 0) throw new PacketFilterError(command.join(' '), stderr);
    return stdout;
  }

  private start(command: readonly string[], input?: string) {
    const [program = '', ...args] = [...this.prefix, ...command];
    return this.processes.run(program, args, input === undefined ? {} : { input });
  }
}

/** As `iptables-save` writes the rule. */
function savedForm({ chain, rule }: Jump): string {
  return ['-A', chain, ...rule.map((word) => (word.includes(' ') ? `"${word}"` : word))].join(' ');
}
