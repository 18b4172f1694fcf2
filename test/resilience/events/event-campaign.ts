import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CommandLineCluster, podServices, withoutAddOns } from '../../support/orrery-command.ts';
import { LimitedDisk } from '../storage/limited-disk.ts';
import type { EventFault } from './event-faults.ts';

const consumers = ['counter', 'latecomer'];
/** A limit for "never": several repairs in a row, with their backoffs, on a busy host. */
const recoveryMaxMs = 240_000;

/** A cluster with two users' services: one emits numbered events all the time, and both consume them. Each NATS server has a disk of its own. */
export class EventCampaign {
  readonly servers: readonly string[];
  private readonly cluster = new CommandLineCluster();
  private readonly disks = new Map<string, LimitedDisk>();

  constructor(private readonly topology: 'single' | 'ha') {
    this.servers = topology === 'ha' ? ['nats-1', 'nats-2', 'nats-3'] : ['nats'];
  }

  async create(): Promise<void> {
    for (const server of this.servers) {
      const folder = join(this.cluster.data, 'nats', this.topology === 'ha' ? server : '', 'jetstream');
      this.disks.set(server, await LimitedDisk.mount(folder, 2 * 1024 ** 3));
    }
    await this.cluster.up(
      ...[
        '--processes',
        '--containers=simulated',

        `--topology=${this.topology}`,
        `--owner=${process.pid}`,
      ],
      ...withoutAddOns(...podServices),
      ...consumers.map((name) => `--service=${join(import.meta.dirname, `testdata/${name}.mjs`)}`),
    );
  }

  async remove(): Promise<void> {
    await this.cluster.orrery('down');
    for (const disk of this.disks.values()) await disk.unmount();
    await this.cluster.remove();
  }

  /** Returns what went wrong. One consumer has a backlog throughout, because a loss of handled events would not show. */
  async run(faults: readonly EventFault[]): Promise<string[]> {
    const slow = this.fileOf('latecomer', 'slow');
    await this.storesEvents();
    writeFileSync(slow, 'yes');
    await this.storesEvents();
    for (const fault of faults) {
      await this.inject(fault);
      await (fault.nextAfterMs === undefined ? this.storesEvents() : sleep(fault.nextAfterMs));
    }
    await this.storesEvents();
    rmSync(slow);
    const stored = this.linesOf('counter', 'stored').map((line) => line.split(' '));
    const losses = () =>
      consumers.flatMap((name) => {
        const handled = new Set(this.linesOf(name, 'handled'));
        const lost = stored.filter(([number = '']) => !handled.has(number)).map(([, sequence]) => sequence);
        return lost.length > 0
          ? `${name} never got ${lost.length} of ${stored.length} events, from sequence ${lost[0]}`
          : [];
      });
    if (!(await within(() => losses().length === 0))) return [...losses(), this.repairs()];
    await this.until(
      'the cluster is healthy',
      async () => (await this.cluster.orrery('status', '--check')).exitCode === 0,
    );
    return stored.findLastIndex(([, sequence]) => sequence === '1') > 0 ? ['the sequences began again'] : [];
  }

  private async inject({ kind, servers, durationMs }: EventFault): Promise<void> {
    const strike = async (server: string) => {
      if (kind !== 'no-space') return this.order(kind, `instance=${server}`, durationMs);
      await this.disks.get(server)?.shrinkAndFill();
      await sleep(durationMs);
      await this.disks.get(server)?.freeAndGrow();
    };
    if (kind !== 'no-space' && servers.length === this.servers.length)
      return this.order(kind, 'service=nats', durationMs);
    await Promise.all(servers.map(strike));
  }

  /** A server that is being repaired takes no fault, so the order is repeated until it strikes. */
  private order(kind: string, target: string, durationMs: number): Promise<void> {
    const words = [kind, target, ...(kind === 'kill' ? [] : [`duration=${durationMs}ms`])];
    return this.until(`${words.join(' ')} strikes`, async () =>
      /is over: [1-9]\d* struck/.test((await this.cluster.orrery('chaos', 'inject', ...words)).stdout),
    );
  }

  private storesEvents(): Promise<void> {
    const count = () => this.linesOf('counter', 'stored').length;
    const wanted = count() + 20;
    return this.until('events are stored', () => count() >= wanted);
  }

  private async until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    if (await within(condition)) return;
    throw new Error(
      `not within ${recoveryMaxMs} ms: ${what}\n${(await this.cluster.orrery('status')).stdout}${this.repairs()}`,
    );
  }

  private repairs(): string {
    const lines = readFileSync(join(this.cluster.data, 'logs/orrery.log'), 'utf8').split('\n');
    return lines
      .filter((line) => /NATS|nats-server (did|start|ended)|event|fault/.test(line) && !line.includes('[ERR]'))
      .slice(-60)
      .join('\n');
  }

  private fileOf(service: string, name: string): string {
    return join(this.cluster.data, `services/${service}-1`, name);
  }

  private linesOf(service: string, name: string): string[] {
    const file = this.fileOf(service, name);
    return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  }
}

async function within(condition: () => boolean | Promise<boolean>): Promise<boolean> {
  for (const deadline = Date.now() + recoveryMaxMs; Date.now() < deadline;) {
    const start = Date.now();
    if (await condition()) return true;
    // An attempt that starts a process would otherwise take the CPU from the repair.
    await sleep(250 + Math.min(4 * (Date.now() - start), 3_000));
  }
  return false;
}
