import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from '@jest/globals';
import { systemProcesses } from '@orrery/runtime';
import { IptablesPacketFilter } from './iptables-packet-filter.ts';
import { RuleKeeper } from './rule-keeper.ts';
import { parseTables } from './rule-parts.ts';

/** The rules that a packet may meet from `chain` on, in their order, without the names of chains. */
function reachable(chains: ReadonlyMap<string, string[]> | undefined, chain: string): string[] {
  return (chains?.get(chain) ?? []).flatMap((rule) => {
    const [, match = '', target = ''] = /^-A \S+ (.*?) ?-[jg] (\S+)$/.exec(rule) ?? [];
    return chains?.has(target) ? [...(match ? [match] : []), ...reachable(chains, target)] : [`${match} ${target}`];
  });
}

/** As NetworkPolicies have them: a long chain of pods, each with a chain that is named after its rules. */
function policies(edition: number): string {
  const lines = [':OUR-ENTRY - [0:0]', ':OUR-OTHER - [0:0]', `-A OUR-OTHER -s 10.${edition}.0.0/16 -j DROP`];
  for (let pod = 0; pod < 300; pod++) {
    const [chain, host] = [`OUR-${edition}-${pod}`, `${pod >> 8}.${pod & 255}/32`];
    const allowed = Array.from(
      { length: pod === 0 ? 300 : 1 },
      (_, peer) => `10.${edition}.${peer >> 8}.${peer & 255}`,
    );
    lines.push(`:${chain} - [0:0]`, ...allowed.map((peer) => `-A ${chain} -s ${peer}/32 -j RETURN`));
    lines.push(`-A ${chain} -j DROP`, `-A OUR-ENTRY -d 10.0.${host} -j ${chain}`);
  }
  return `*filter\n${lines.join('\n')}\nCOMMIT\n`;
}

it('packets meet all old rules or all new ones while they are written in parts, also after a crash', async () => {
  const holder = spawn('unshare', ['--map-root-user', '--net', 'sh', '-c', 'echo ready; exec cat']);
  try {
    await once(holder.stdout, 'data');
    const prefix = ['nsenter', `--target=${holder.pid}`, '--user', '--net', '--preserve-credentials', '--'];
    const stateOf = (text: string) =>
      ['OUR-ENTRY', 'OUR-OTHER'].flatMap((chain) => reachable(parseTables(text).get('filter'), chain)).join('\n');
    const editions = [1, 2, 3].map((edition) => stateOf(policies(edition)));
    const seen: number[] = [];
    let partsLeft = Number.POSITIVE_INFINITY;
    class WatchedFilter extends IptablesPacketFilter {
      override async restore(input: string): Promise<void> {
        if (partsLeft-- <= 0) throw new Error('killed');
        await super.restore(input);
        seen.push(editions.indexOf(stateOf(await this.save())) + 1);
      }
    }
    const filter = new WatchedFilter(systemProcesses, prefix);
    const jumps = ['OUR-ENTRY', 'OUR-OTHER'].map((target) => ({
      table: 'filter' as const,
      chain: 'FORWARD',
      rule: ['-j', target],
    }));
    const newKeeper = () => new RuleKeeper(filter, (chain) => chain.startsWith('OUR-'), jumps);
    const keeper = newKeeper();
    await keeper.write(policies(1));
    seen.length = 0;
    await keeper.write(policies(2));
    expect(seen.join('')).toMatch(/^1{2,}2+$/);

    for (partsLeft of [4, 8]) await expect(newKeeper().write(policies(3))).rejects.toThrow('killed');
    partsLeft = Number.POSITIVE_INFINITY;
    await newKeeper().write(policies(3));
    expect(seen.join('')).toMatch(/^1+2+3+$/);

    await newKeeper().write('');
    expect(await filter.save()).not.toContain('OUR-');
  } finally {
    holder.stdin.end();
  }
}, 60_000);
