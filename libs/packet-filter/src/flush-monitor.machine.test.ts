import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { MemoryLogger, SystemClock, SystemTimers, systemProcesses } from '@orrery/runtime';
import { FlushMonitor } from './flush-monitor.ts';
import { IptablesPacketFilter } from './iptables-packet-filter.ts';

const namespace = `flush-monitor-${process.pid}`;
const prefix = ['ip', 'netns', 'exec', namespace];
const filter = new IptablesPacketFilter(systemProcesses, prefix);
const table = (...lines: string[]) => ['*mangle', ...lines, 'COMMIT', ''].join('\n');
const pids = async () => (await systemProcesses.run('ip', ['netns', 'pids', namespace])).stdout.match(/\d+/g) ?? [];

async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await setTimeout(20);
}

describe('a FlushMonitor', () => {
  let monitor: FlushMonitor | undefined;
  let logger: MemoryLogger;
  let suspicions: number;

  function start(words = prefix): void {
    const host = { clock: new SystemClock(), timers: new SystemTimers(), logger };
    monitor = new FlushMonitor(systemProcesses, words, host, () => suspicions++);
    monitor.start();
  }

  beforeEach(async () => {
    logger = new MemoryLogger();
    suspicions = 0;
    await systemProcesses.run('ip', ['netns', 'add', namespace]);
    await filter.restore(table(':OURS - [0:0]', '-A OURS -j DROP', '-A FORWARD -j OURS'));
  });
  afterEach(async () => {
    await monitor?.stop();
    await systemProcesses.run('ip', ['netns', 'del', namespace]);
  });

  it('reports a flush whose events were lost, and then the next one, and leaves no process', async () => {
    await filter.restore(table(...Array.from({ length: 10_000 }, (_, port) => `-A OURS -p tcp --dport ${port}`)));
    start();
    await until(() => suspicions === 1);
    const [first] = await pids();
    process.kill(Number(first), 'SIGSTOP');
    await filter.restore(table('-F'));
    process.kill(Number(first), 'SIGCONT');
    // For the overflow, and for the start of the next process.
    await until(() => suspicions === 3);
    expect(await pids()).toEqual([expect.not.stringMatching(`^${first}$`)]);
    await filter.restore(table('-A FORWARD -j OURS'));
    await filter.restore(table('-F'));
    await until(() => suspicions === 4);
    await monitor?.stop();
    expect(await pids()).toEqual([]);
  });

  it('warns where it cannot run', async () => {
    start([...prefix, 'env', 'PATH=/nowhere']);
    await until(() => logger.lines.length > 0);
    expect(logger.lines).toMatchObject([{ level: 'warn', fields: { complaint: expect.stringContaining('setpriv') } }]);
  });

  it('exits when its owner is killed', async () => {
    const script = `
      const { SystemClock, SystemTimers, systemProcesses } = await import('@orrery/runtime');
      const { FlushMonitor } = await import('@orrery/packet-filter');
      const host = { clock: new SystemClock(), timers: new SystemTimers(), logger: console };
      new FlushMonitor(systemProcesses, ${JSON.stringify(prefix)}, host, () => console.log()).start();`;
    const owner = spawn(process.execPath, ['--input-type=module', '-e', script]);
    try {
      await once(owner.stdout, 'data');
      expect(await pids()).toHaveLength(1);
    } finally {
      owner.kill('SIGKILL');
    }
    await until(async () => (await pids()).length === 0);
  });
});
