import { expect } from '@jest/globals';
import type { UnitStatus } from '@orrery/cluster';
import { damageFile, FileDisk, SeededRandom } from '@orrery/runtime';
import { eventually } from '../../support/eventually.ts';
import { succeeded } from '../../support/orrery-command.ts';
import { type DamageRound, needsSnapshots, pathOf } from './damage-plan.ts';
import { LaunchedMembers, members } from './launched-members.ts';
import { dataBytes, MemberDirectory } from './member-directory.ts';

/** Several election timeouts, in which two members that take themselves for a quorum would elect a leader. */
const withoutQuorumMs = 4_000;
const damageReport = /a quorum of the other members/;
const sectorBytes = 512;
const filler = 'x'.repeat(24 * 1024);

/** The member has fetched everything from the others, has done without the file and kept it, or has done without it. */
type Outcome = 'repaired' | 'set aside' | 'not needed';

interface Roles {
  readonly victim: string;
  /** It has every write. */
  readonly witness: string;
  readonly third: string;
}

interface Damage {
  readonly text: string;
  readonly path: string;
  /** `undefined` for a removed file. */
  readonly bytes: Buffer | undefined;
  readonly mustBeNoticed: boolean;
  readonly keptBefore: readonly string[];
  /** The victim had applied it. */
  readonly revision: number;
}

/** Damages files of real storage processes, and checks what their clients and `orrery status` see. */
export class DamageCampaign {
  readonly cluster = new LaunchedMembers();
  private readonly acknowledged = new Map<string, string>();
  private readonly random: SeededRandom;
  private writes = 0;
  private revision = 0;

  constructor(seed: number) {
    this.random = new SeededRandom(`${seed}/damage`);
  }

  directoryOf(member: string): MemberDirectory {
    return new MemberDirectory(this.cluster.directoryOf(member));
  }

  async play(round: DamageRound): Promise<{ text: string; outcome: Outcome }> {
    const roles = await this.cast(round);
    const { victim, witness, third } = roles;
    if (needsSnapshots(round)) await this.fill(roles);
    if (round.third !== 'healthy') await this.cluster.stop(third);
    for (let count = 0; count < 40; count++) await this.write(witness);
    // The next segment may just have begun.
    while (typeof round.damage === 'number' && this.lastSegmentBytes(victim) <= round.damage) await this.write(witness);
    const damage = await this.stopAndDamage(round, roles);
    try {
      if (round.third === 'healthy') await this.write(witness);
      else await this.startWithoutQuorum(round, roles);
      await Promise.all(members.map((member) => this.cluster.start(member)));
      await this.expectRepair(victim, damage);
      await this.expectAgreement();
      this.expectKept(victim, damage);
    } catch (cause) {
      const log = this.cluster.logOf(victim).split('\n').slice(-15).join('\n');
      throw new Error(`${JSON.stringify({ round, roles })}: ${damage.text}\n${log}`, { cause });
    }
    return { text: `${victim}: ${damage.text}`, outcome: this.outcomeOf(victim, damage) };
  }

  private async cast({ victim: role }: DamageRound): Promise<Roles> {
    let leader: string | undefined;
    await eventually('all members are healthy, and one leads', async () => {
      const statuses = await Promise.all(members.map((member) => this.cluster.status(member)));
      leader = statuses.find((status) => status.leader)?.instance;
      return leader !== undefined && statuses.every(({ healthy }) => healthy);
    });
    const followers = members.filter((member) => member !== leader);
    const [third = '', follower = ''] = this.random.integer(2) === 0 ? followers : followers.reverse();
    const [victim = '', witness = ''] = role === 'leader' ? [leader, follower] : [follower, leader];
    return { victim, witness, third };
  }

  private async fill({ victim, witness }: Roles): Promise<void> {
    const directory = this.directoryOf(victim);
    await eventually(`${victim} has two snapshots and several segments`, async () => {
      if (directory.snapshots.length >= 2 && directory.segments.length >= 3) return true;
      for (let count = 0; count < 8; count++) await this.cluster.client(witness).put('filler', filler);
      return false;
    });
  }

  private lastSegmentBytes(member: string): number {
    const directory = this.directoryOf(member);
    return dataBytes(directory.read(directory.segments.at(-1) ?? '') ?? Buffer.alloc(0));
  }

  private write(member: string): Promise<void> {
    return eventually(`${member} acknowledges a write`, () => this.tryWrite(member));
  }

  /** Each attempt has a key of its own, since a failed one may have been carried out. */
  private async tryWrite(member: string): Promise<boolean> {
    const [key, value] = [`key-${++this.writes}`, `value-${this.writes}`];
    this.revision = await this.cluster.client(member).put(key, value);
    this.acknowledged.set(key, value);
    return true;
  }

  private async stopAndDamage(round: DamageRound, { victim, witness }: Roles): Promise<Damage> {
    const { cluster } = this;
    const { processId, revision = 0 } = await cluster.status(victim);
    await (round.end === 'SIGKILL' ? cluster.kill(victim, processId) : cluster.stop(victim));
    expect(await cluster.status(victim)).toMatchObject({ state: 'stopped', healthy: false });
    if (round.third === 'behind') await cluster.stop(witness);
    const directory = this.directoryOf(victim);
    const path = pathOf(round, directory);
    const before = directory.read(path) ?? Buffer.alloc(0);
    const text =
      typeof round.damage === 'number'
        ? directory.cutOff(path, round.damage)
        : await damageFile(new FileDisk(directory.root), path, round.damage, this.random);
    const bytes = directory.read(path);
    if (text === undefined || bytes?.equals(before)) throw new Error(`${path} of ${victim} has not been damaged`);
    return {
      text,
      path,
      bytes,
      revision,
      mustBeNoticed: mustBeNoticed(round, before, bytes),
      keptBefore: directory.kept,
    };
  }

  /** Only one of the two running members is intact. They may serve if the victim has lost nothing that it needs, and must then have every write. */
  private async startWithoutQuorum(round: DamageRound, roles: Roles): Promise<void> {
    const { cluster } = this;
    const running = [roles.victim, round.third === 'behind' ? roles.third : roles.witness];
    await Promise.all(running.map((member) => cluster.start(member)));
    const until = performance.now() + withoutQuorumMs;
    const expected = new Map(this.acknowledged);
    const reads: Map<string, string>[] = [];
    const read = async (member: string) => reads.push(await cluster.client(member).read());
    await eventually('they serve, or status says why not', async () => {
      await Promise.allSettled(running.flatMap((member) => [read(member), this.tryWrite(member)]));
      if (reads.length > 0) return true;
      return performance.now() > until && damageReport.test((await cluster.status(roles.victim)).message);
    });
    for (const one of reads) expect(missingIn(one, expected)).toEqual([]);
    if (reads.length > 0) return;
    expect(this.acknowledged.size).toBe(expected.size);
    const rows = JSON.parse(succeeded(await cluster.commandLine.orrery('status', '--json'))) as UnitStatus[];
    expect(rows.filter(({ service, healthy }) => service === 'storage' && healthy)).toEqual([]);
    expect(rows.find(({ instance }) => instance === roles.victim)?.message).toMatch(damageReport);
  }

  /** From the first moment at which it is reported healthy, a repaired member has its data back, and votes. */
  private async expectRepair(victim: string, damage: Damage): Promise<void> {
    let status: UnitStatus | undefined;
    await eventually(`${victim} is healthy`, async () => {
      status = await this.cluster.status(victim);
      if (!status.healthy) throw new Error(`${status.state}: ${status.message}`);
      return true;
    });
    if (this.outcomeOf(victim, damage) !== 'repaired') return;
    expect(status?.revision).toBeGreaterThanOrEqual(damage.revision);
    expect(await this.cluster.client(victim).voters()).toContain(victim);
  }

  private async expectAgreement(): Promise<void> {
    for (const member of members) await this.write(member);
    const states = await Promise.all(members.map((member) => this.stateOf(member)));
    const expected = { missing: [], voters: members, hash: states[0]?.hash };
    expect(states).toEqual(members.map(() => expected));
  }

  private async stateOf(member: string) {
    const client = this.cluster.client(member);
    let state: { missing: string[]; voters: string[]; hash: number } | undefined;
    await eventually(`${member} responds`, async () => {
      const missing = missingIn(await client.read(), this.acknowledged);
      state = { missing, voters: await client.voters(), hash: await client.hashAt(this.revision) };
      return true;
    });
    return state;
  }

  private expectKept(victim: string, damage: Damage): void {
    const kept = this.keptSince(victim, damage);
    if (kept.length === 0) expect(damage).toMatchObject({ mustBeNoticed: false });
    if (kept.length === 0 || damage.bytes === undefined) return;
    const copy = kept.find((path) => path.includes(damage.path));
    expect(copy && this.directoryOf(victim).read(copy)?.equals(damage.bytes)).toBe(true);
  }

  private outcomeOf(victim: string, damage: Damage): Outcome {
    const kept = this.keptSince(victim, damage);
    if (kept.length === 0) return 'not needed';
    return kept.some((path) => path.endsWith('cause.txt')) ? 'repaired' : 'set aside';
  }

  private keptSince(victim: string, { keptBefore }: Damage): string[] {
    return this.directoryOf(victim).kept.filter((path) => !keptBefore.includes(path));
  }
}

/** A member may do without its other files. Damage to the last sector of a log can pass for a torn write. */
function mustBeNoticed({ file }: DamageRound, before: Buffer, after: Buffer | undefined): boolean {
  if (file === 'the newest snapshot') return after !== undefined;
  const end = Math.max(0, dataBytes(before) - sectorBytes);
  return file === 'the last segment' && !after?.subarray(0, end).equals(before.subarray(0, end));
}

function missingIn(read: ReadonlyMap<string, string>, acknowledged: ReadonlyMap<string, string>): string[] {
  return [...acknowledged].flatMap(([key, value]) => (read.get(key) === value ? [] : key));
}
