import type { RandomAccess } from '@orrery/bolt';
import type { Bus, Subjects } from '@orrery/bus';
import { encodeMessage, recoveryv1 } from '@orrery/proto';
import { errorMessage, type Host, type Milliseconds } from '@orrery/runtime';
import { backupStatus } from '../backup/backup-status.ts';
import { askStandings, type Standings } from './standing.ts';

/** The members of a deployment, and a connection that may publish on their Raft subjects. */
export interface RunningMembers {
  readonly bus: Bus;
  readonly subjects: Subjects;
  readonly host: Pick<Host, 'clock' | 'timers'>;
  readonly members: readonly string[];
}

/** The message says what to do. */
class RecoveryError extends Error {
  override readonly name = 'RecoveryError';
}

type Step = NonNullable<recoveryv1.RecoveryRequest['step']>;

const partBytes = 512 * 1024;
/** A step may read or write the whole state. */
const stepTimeout: Milliseconds = 300_000;
const askingInterval: Milliseconds = 250;
/** Several elections, so that a change of leader does not pass for a lost quorum. */
const electionsTime: Milliseconds = 5_000;

/** Resolves when each member is a voter with a leader. Throws `RecoveryError`. */
export async function awaitVoters(running: RunningMembers, timeout: Milliseconds): Promise<void> {
  const idleIn = (standings: Standings) => running.members.filter((name) => !standings.get(name)?.votes);
  const last = await standingsUntil(running, timeout, (standings) => idleIn(standings).length === 0);
  const lines = idleIn(last).map((name) => {
    const standing = last.get(name);
    return `${name} does not vote: ${standing ? standing.problem || 'it is a learner' : 'it does not respond'}`;
  });
  if (lines.length > 0) throw new RecoveryError(lines.join('\n'));
}

/** Replaces the state of all members with a backup. Repeat it after an interruption. Throws `RecoveryError`, and what `BackupFile` throws. */
export async function restoreInto(running: RunningMembers, file: RandomAccess, bump: number): Promise<void> {
  const { revision } = await backupStatus(file);
  const standings = await askStandings(running, running.members);
  mustAllRespond(running, standings);
  // An earlier restore of the same file has skipped as many.
  const since = Math.max(0, ...standings.values().map((standing) => standing.revision - revision));
  await seedAll(running, file, await haltAll(running), since + bump);
}

/**
 * Begins storage anew from the most complete member, which it returns; `undefined` where a quorum exists. `keep` stores that member's backup. Repeat it
 * after an interruption. Throws `RecoveryError`.
 */
export async function resetQuorumOf(
  running: RunningMembers,
  keep: (chunks: AsyncIterable<Uint8Array>) => Promise<RandomAccess>,
  bump: number,
): Promise<string | undefined> {
  const hasLeader = (standings: Standings) => [...standings.values()].some(({ votes }) => votes);
  const standings = await standingsUntil(running, electionsTime, hasLeader);
  if (hasLeader(standings)) return void (await resume(running, [...standings.keys()]));
  mustAllRespond(running, standings);
  const ends = await haltAll(running);
  const source = ends.findLast(({ problem }) => !problem)?.member;
  if (source === undefined) {
    const advice = 'no member is intact; restore a backup with orrery restore --deployment';
    throw new RecoveryError([...ends.map(({ problem }) => problem), advice].join('\n'));
  }
  const { bus, subjects } = running;
  const file = await keep(
    bus.requestMany(subjects.recovery(source, 'backup'), new Uint8Array(), { timeoutMs: stepTimeout }),
  );
  await seedAll(running, file, ends, bump);
  return source;
}

async function standingsUntil(running: RunningMembers, timeout: Milliseconds, holds: (all: Standings) => boolean) {
  const { clock, timers } = running.host;
  for (const deadline = clock.monotonic() + timeout; ; await timers.sleep(askingInterval)) {
    const standings = await askStandings(running, running.members);
    if (holds(standings) || clock.monotonic() >= deadline) return standings;
  }
}

/** A member that kept its old state could later lead beside the new cluster. */
function mustAllRespond({ members }: RunningMembers, standings: Standings): void {
  const silent = members.filter((name) => !standings.has(name));
  if (silent.length === 0) return;
  throw new RecoveryError(
    `${silent.join(', ')} must run for this, if need be with an empty volume, and with the image and settings of this release; nothing was changed`,
  );
}

/** The most complete log comes last. */
async function haltAll(running: RunningMembers) {
  const halt = async (member: string) => ({
    member,
    ...recoveryv1.LogEnd.decode(await take(running, member, { $case: 'halt', value: {} })),
  });
  return (await Promise.all(running.members.map(halt))).sort((a, b) => a.term - b.term || a.index - b.index);
}

/** An interruption always leaves an intact member, because the best one is seeded last. The next attempt prefers a seeded one for its higher term. */
async function seedAll(
  running: RunningMembers,
  file: RandomAccess,
  ends: Awaited<ReturnType<typeof haltAll>>,
  bumpRevision: number,
): Promise<void> {
  const seed = { members: [...running.members], term: (ends.at(-1)?.term ?? 0) + 1, bumpRevision };
  for (const { member } of ends) {
    for (let offset = 0; offset < file.size; offset += partBytes)
      await take(running, member, { $case: 'part', value: { offset, data: await file.read(offset, partBytes) } });
    await take(running, member, { $case: 'seed', value: seed });
  }
  await resume(running, running.members);
}

async function resume(running: RunningMembers, members: readonly string[]): Promise<void> {
  await Promise.all(members.map((member) => take(running, member, { $case: 'resume', value: {} })));
}

async function take({ bus, subjects }: RunningMembers, member: string, step: Step): Promise<Uint8Array> {
  const request = encodeMessage(recoveryv1.RecoveryRequest, { step });
  try {
    return await bus.request(subjects.recovery(member, 'step'), request, { timeoutMs: stepTimeout });
  } catch (cause) {
    const message = `${member} failed at the step "${step.$case}": ${errorMessage(cause)}`;
    throw new RecoveryError(`${message}\nstorage stays halted until you repeat this command`, { cause });
  }
}
