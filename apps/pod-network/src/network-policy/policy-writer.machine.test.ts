import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from '@jest/globals';
import { type Isolation, rangesOf } from '@orrery/api/routing';
import { IptablesPacketFilter } from '@orrery/packet-filter';
import { systemProcesses } from '@orrery/runtime';
import { PolicyWriter } from './policy-writer.ts';

const allowed = Array.from({ length: 700 }, (_, index) => ({
  peers: rangesOf('192.0.2.0/24'),
  ports: { protocol: 'TCP', first: 1000 + index, last: 1000 + index },
}));
const isolation: Isolation = { direction: 'Ingress', addresses: rangesOf('10.244.0.2'), allowed, refused: [] };

it('isolates a pod with the first transaction after a boot, and never closes it for a restart', async () => {
  const holder = spawn('unshare', ['--map-root-user', '--net', 'sh', '-c', 'echo ready; exec cat']);
  try {
    await once(holder.stdout, 'data');
    const states: string[] = [];
    class WatchedFilter extends IptablesPacketFilter {
      override async restore(input: string): Promise<void> {
        await super.restore(input);
        const saved = await this.save();
        const rulesOf = (chain = '') => saved.split('\n').filter((line) => line.startsWith(`-A ${chain} `));
        const own = rulesOf(/10\.244\.0\.2 .*-j (\S+)/.exec(saved)?.[1]);
        const rules = own[0]?.includes(' -g ') ? rulesOf(own[0].split(' ').at(-1)) : own;
        states.push(rules.at(-1)?.endsWith('DROP') ? `${rules.length - 1} ports` : 'open');
      }
    }
    const prefix = ['nsenter', `--target=${holder.pid}`, '--user', '--net', '--preserve-credentials', '--'];
    const start = () =>
      new PolicyWriter(new WatchedFilter(systemProcesses, prefix), { bridge: 'pods' }, 'IPv4').write([isolation]);

    await start();
    expect([...new Set(states.splice(0))]).toEqual(['0 ports', '700 ports']);
    await start();
    expect([...new Set(states)]).toEqual(['700 ports']);
  } finally {
    holder.stdin.end();
  }
});
