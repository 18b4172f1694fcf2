import { readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { type DamageKind, damageFile, damageKinds, errorMessage, FileDisk, SeededRandom } from '@orrery/runtime';
import type { BrokerUnit } from '../../../libs/nats-server/src/broker/broker-unit.ts';
import { shuffled } from '../faults/shuffled.ts';
import { EventBroker } from './event-broker.ts';

/** By the paths in a server's `store_dir`. */
const fileKinds = {
  'block index': /\/msgs\/(.*\.idx|.*\.fss|index\.db)$/,
  'consumer position': /\/o\.dat$/,
  configuration: /\/meta\.(inf|sum)$/,
  'Raft log': /\$SYS\/.*\.blk$/,
  'Raft snapshot': /\/snapshots\/snap/,
  'Raft vote or peers': /\/(tav|peers)\.idx$/,
};
/** Of another server: `lags` misses events and returns with the damaged one, and `is down` has them, but returns later. */
const situations = ['all run', 'another lags', 'one lags and one is down', 'two are damaged', 'it runs'] as const;
/** The last one's blocks stay intact, so that no repair of those hides the damage of its other files. */
const streams = ['orders', 'payments', 'parcels'];
/** So that a stream has several blocks. */
const eventBytes = 1_500;
const bytesMax = 120_000;
/** For the damaged server and the one that lags to elect a leader, if they are going to. */
const absenceMs = 6_000;

export interface DamagePlan {
  readonly seed: number;
  readonly situation: (typeof situations)[number];
  readonly fileKind: keyof typeof fileKinds;
  readonly damageKind: DamageKind;
  readonly isKilled: boolean;
}

/** Any 24 seeds in a row have each kind of damage to each kind of file, and any 20 have it in each situation. */
export function planDamage(seed: number): DamagePlan {
  const kinds = Object.keys(fileKinds) as DamagePlan['fileKind'][];
  return {
    seed,
    situation: situations[seed % situations.length] ?? 'all run',
    fileKind: kinds[Math.floor(seed / damageKinds.length) % kinds.length] ?? 'configuration',
    damageKind: damageKinds[seed % damageKinds.length] ?? 'flip',
    isKilled: new SeededRandom(seed).integer(2) === 0,
  };
}

/** Damages two streams' blocks and the plan's other files on one of three servers. Throws, with what was damaged, if an event is lost. */
export async function runDamage(plan: DamagePlan, binaries?: string): Promise<void> {
  const broker = new EventBroker(3, binaries);
  const run = new DamageRun(broker, plan);
  try {
    await broker.start();
    await run.run();
  } catch (error) {
    throw new Error([JSON.stringify(plan), ...run.strikes, errorMessage(error)].join('\n'), { cause: error });
  } finally {
    await broker.remove();
  }
}

class DamageRun {
  private readonly random: SeededRandom;
  readonly strikes: string[] = [];

  constructor(
    private readonly broker: EventBroker,
    private readonly plan: DamagePlan,
  ) {
    this.random = new SeededRandom(plan.seed);
  }

  async run(): Promise<void> {
    const { broker } = this;
    const [victim, second, third] = shuffled(broker.units, this.random) as [BrokerUnit, BrokerUnit, BrokerUnit];
    await this.each((name) => broker.emit(name, 30, { eventBytes, bytesMax }));
    await this.each((name) => broker.consume(name, 20));
    // A server writes its snapshots and indexes when it stops.
    await victim.stop();
    await victim.start();
    await this.strike(victim, second, third);
    await this.emit(2);
    await broker.untilHealthy();
    await this.each((name) => broker.lead(name, victim));
    await this.each((name) => broker.consume(name));
    await this.each((name) =>
      broker.until(`${name} has all events`, async () => (await broker.unreadable(name)).length === 0),
    );
    await broker.untilHealthy();
  }

  private async strike(victim: BrokerUnit, second: BrokerUnit, third: BrokerUnit): Promise<void> {
    const { broker } = this;
    const { situation } = this.plan;
    const lags = situation === 'another lags' || situation === 'one lags and one is down';
    if (lags) await second.stop();
    await this.emit(10);
    if (situation === 'it runs') return this.strikeRunning(victim);
    const down = situation === 'one lags and one is down' ? [third] : [];
    const damaged = situation === 'two are damaged' ? [victim, second] : [victim];
    await Promise.all([...damaged, ...down].map((unit) => this.end(unit)));
    for (const unit of damaged) await this.damageBlocks(unit);
    await this.damageOtherFiles(victim);
    // A start that waits for the others fails if a rebuild takes its place, and is repeated.
    const starts = [victim, second].map((unit) => unit.start().catch(() => undefined));
    if (down.length > 0) await broker.host.timers.sleep(absenceMs);
    await Promise.all([...starts, third.start()]);
  }

  /** Its consumers read on, before any scrub can have seen the damage. */
  private async strikeRunning(victim: BrokerUnit): Promise<void> {
    await this.each((name) => this.broker.lead(name, victim));
    await this.damageBlocks(victim);
    await this.damageOtherFiles(victim);
    await this.each((name) => this.broker.consume(name));
    await this.end(victim);
    await victim.start();
  }

  private async end(unit: BrokerUnit): Promise<void> {
    if (this.plan.isKilled) await unit.server.kill();
    await unit.stop();
  }

  private async damageBlocks(unit: BrokerUnit): Promise<void> {
    const kinds = [this.plan.damageKind, ...shuffled(damageKinds, this.random)];
    for (const [index, name] of streams.slice(0, -1).entries()) {
      const blocks = this.filesOf(unit, new RegExp(`_events_${name}/msgs/\\d+\\.blk$`));
      await this.damage(unit, blocks, kinds[index] ?? 'flip', 1);
    }
  }

  /** Up to half of that kind. */
  private async damageOtherFiles(unit: BrokerUnit): Promise<void> {
    const files = this.filesOf(unit, fileKinds[this.plan.fileKind]);
    await this.damage(unit, files, this.plan.damageKind, 1 + this.random.integer(Math.ceil(files.length / 2) || 1));
  }

  private async damage(unit: BrokerUnit, files: readonly string[], kind: DamageKind, count: number): Promise<void> {
    const disk = new FileDisk(this.broker.folderOf(unit), { syncs: false });
    const before = this.strikes.length;
    for (const file of shuffled(files, this.random)) {
      const strike = this.strikes.length < before + count && (await damageFile(disk, file, kind, this.random));
      if (strike) this.strikes.push(`${unit.instance}: ${strike}`);
    }
    if (this.strikes.length === before) throw new Error(`no file was damaged, of ${files.length}`);
  }

  private filesOf(unit: BrokerUnit, pattern: RegExp): string[] {
    const folder = this.broker.folderOf(unit);
    return readdirSync(join(folder, 'jetstream'), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => relative(folder, join(parentPath, name)))
      .filter((path) => pattern.test(path))
      .sort();
  }

  private emit(count: number): Promise<void> {
    return this.each((name) => this.broker.emit(name, count, { eventBytes, bytesMax }));
  }

  private async each(step: (stream: string) => Promise<void>): Promise<void> {
    await Promise.all(streams.map(step));
  }
}
