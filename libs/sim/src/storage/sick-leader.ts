/** Liveness: storage replaces a leader that is slow but alive, and keeps one when all members are slow. */
import { type Milliseconds, SeededRandom } from '@orrery/runtime';
import { CALM, type LinkWeather } from '../network/link-weather.ts';
import { leadingMachine } from './fault.ts';
import { scenarioOf } from './storage-scenario.ts';
import { type StorageMachine, StorageWorld } from './storage-world.ts';

/** How long each step of a sickness lasts, and the whole of it. */
const STEP_MS = 3_000;
const SICK_MS = 24_000;
const PROBE_INTERVAL_MS = 200;

export interface Sickness {
  /** Of the links between the leader and the other members, one for each step. The last one stays. */
  readonly weathers: readonly Partial<LinkWeather>[];
  /** Default: both. */
  readonly direction?: 'in' | 'out';
  /** Of the leader's disk. */
  readonly slowness?: number;
  /** The links between all members have it. */
  readonly isShared?: boolean;
}

export interface SickLeaderRun {
  /** The longest time in which no write was acknowledged. */
  readonly stopMs: Milliseconds;
  readonly elections: number;
  /** The sick member leads at the end. */
  readonly stillLeads: boolean;
}

/** Three or five members with the default timing. Throws the first broken promise of safety. */
export async function runSickLeader(seed: number, sickness: Sickness): Promise<SickLeaderRun> {
  const members = Array.from({ length: seed % 2 === 0 ? 5 : 3 }, (_, at) => `storage-${at + 1}`);
  const timing = { heartbeatMs: 100, electionTimeoutMs: 1_000, quotaBytes: 0 };
  const world = new StorageWorld({ ...scenarioOf(seed), ...timing, members });
  const random = new SeededRandom(`${seed}/leader`);
  try {
    for (const machine of world.machines.values()) machine.start();
    await world.runFor(2 * STEP_MS);
    const leader = leadingMachine(world, random);
    const elections = countElections(world);
    const stop = probeWrites(world);
    leader.disk.slowness = sickness.slowness ?? 1;
    for (let at = 0; at < SICK_MS / STEP_MS; at++) {
      const weather = sickness.weathers[at];
      if (weather) degrade(world, leader, { ...CALM, ...weather }, sickness);
      await world.runFor(STEP_MS);
    }
    if (world.violation) throw world.violation;
    return { stopMs: stop(), elections: elections(), stillLeads: leadingMachine(world, random) === leader };
  } finally {
    world.end();
  }
}

function degrade(world: StorageWorld, { name }: StorageMachine, weather: LinkWeather, sickness: Sickness): void {
  const { direction, isShared } = sickness;
  for (const from of world.memberNames) {
    for (const to of world.memberNames) {
      const isStruck = isShared || (from === name && direction !== 'in') || (to === name && direction !== 'out');
      if (isStruck) world.network.degrade(from, to, weather);
    }
  }
}

function countElections(world: StorageWorld): () => number {
  let count = 0;
  const next = (leader: string | undefined): void => {
    if (leader === undefined) return;
    count++;
    void world.nextLeader(SICK_MS).then(next);
  };
  void world.nextLeader(SICK_MS).then(next);
  return () => count;
}

/** No write waits for the one before. Returns what reports the longest stop so far. */
function probeWrites(world: StorageWorld): () => Milliseconds {
  const { time, clients } = world;
  let last = time.monotonic();
  let longest = 0;
  const stop = () => Math.max(longest, time.monotonic() - last);
  const note = (isWritten: boolean): void => {
    if (isWritten) [longest, last] = [stop(), time.monotonic()];
  };
  time.every(PROBE_INTERVAL_MS, () => void clients[0]?.write('g0').then(note, (error: unknown) => world.fail(error)));
  return stop;
}
