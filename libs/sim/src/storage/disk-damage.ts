import { damageKinds, type Random } from '@orrery/runtime';
import { between, cutLinks, type Fault, leadingMachine, someMachine } from './fault.ts';
import { canLoseOne } from './membership.ts';
import type { StorageMachine, StorageWorld } from './storage-world.ts';

const endMark = 'log-end';
/** What a member's directory has, as the reports name it. The newest segment comes most often: its loss looks like a torn write. */
const fileKinds = [
  'newest segment',
  'newest segment',
  'newest segment',
  'segment',
  'snapshot',
  'format',
  'end mark',
] as const;
type FileKind = (typeof fileKinds)[number];

/** One file of one member is damaged, and the member has to recover by itself. */
export const DAMAGE_FAULTS: readonly Fault[] = [
  {
    kind: 'damage',
    async strike(world, random) {
      const machine = random.next() < 0.3 ? leadingMachine(world, random) : someMachine(world, random);
      await stopAndDamage(world, machine, random);
      await world.time.sleep(between(random, 100, 3_000));
      machine.start();
    },
  },
  { kind: 'damage-in-bare-majority', alone: true, strike: damageInBareMajority },
];

/**
 * Only a bare majority has the newest writes, while the others are down or cut off. One of that majority is damaged, and starts with those that lack the
 * writes. They would be a majority, if it voted.
 */
async function damageInBareMajority(world: StorageWorld, random: Random): Promise<void> {
  if (!canLoseOne(world)) return;
  const leader = leadingMachine(world, random);
  const followers = [...world.machines.values()].filter((machine) => machine !== leader);
  const lagging = followers.splice(random.integer(2), Math.floor((world.machines.size - 1) / 2));
  const names = lagging.map(({ name }) => name);
  const isDown = random.next() < 0.5;
  world.story.tell('fault', `${names.join(', ')} will ${isDown ? 'be down' : 'lag'} while a disk is damaged`);
  if (isDown) for (const machine of lagging) machine.kill({ power: true });
  else cutLinks(world, world.memberNames, names);
  await world.time.sleep(between(random, 2_000, 20_000));

  const holders = [leader, ...followers];
  const [victim = leader] = holders.splice(random.integer(holders.length), 1);
  for (const machine of holders) machine.kill({ power: random.next() < 0.5 });
  await stopAndDamage(world, victim, random);
  world.network.heal();
  for (const machine of [victim, ...lagging]) machine.start();
  await world.time.sleep(between(random, 3_000, 20_000));
  for (const machine of holders) machine.start();
}

/** Damages nothing where another copy may be needed, or where the product says that the loss cannot be noticed. The machine is left stopped. */
async function stopAndDamage(world: StorageWorld, machine: StorageMachine, random: Random): Promise<void> {
  const { disk } = machine;
  if (!canLoseOne(world) || machine.program?.raftStatus === undefined) return;
  const end = random.integer(3);
  const { powerCuts } = disk;
  if (end === 0) await machine.stop();
  // A power cut may take back the mark of the last writes.
  if (disk.powerCuts !== powerCuts || !canLoseOne(world)) return;
  machine.kill({ power: end === 1 && disk.isSynced(endMark) });
  disk.writeBack();

  const fileKind = pick(fileKinds, random) ?? 'segment';
  const path = pick(pathsOf(fileKind, disk.paths), random);
  const kind = pick(damageKinds, random);
  const done = path && kind && (await disk.damage(path, kind, random));
  if (!done) return;
  machine.isDamaged = true;
  world.damages.push(`${fileKind.replace('newest ', '')} ${kind}`);
  world.story.tell('fault', `on the disk of ${machine.name}: ${done}`);
  void untilRecovered(world, machine);
}

async function untilRecovered(world: StorageWorld, machine: StorageMachine): Promise<void> {
  const isWell = (): boolean => machine.program !== undefined && machine.program.health() === undefined;
  while (!isWell() && world.violation === undefined) await world.time.sleep(500);
  machine.isDamaged = false;
}

function pathsOf(kind: FileKind, paths: readonly string[]): readonly string[] {
  const prefix = {
    'newest segment': 'log/0',
    segment: 'log/0',
    snapshot: 'snapshots/0',
    format: 'format',
    'end mark': endMark,
  };
  const found = paths.filter((path) => path.startsWith(prefix[kind]));
  return kind === 'newest segment' ? found.slice(-1) : found;
}

function pick<T>(values: readonly T[], random: Random): T | undefined {
  return values[random.integer(Math.max(1, values.length))];
}
