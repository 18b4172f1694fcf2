import type { raftv1 } from '@orrery/proto';
import { changed, isVoter } from './configuration.ts';
import { NEWCOMER, withIncarnation } from './incarnations.ts';

/**
 * A member whose disk has lost data has forgotten votes and acknowledgements, so its incarnation must never speak again. The member begins a new one,
 * and asks the leader for the old one's place. One entry then removes the old incarnation and adds the new one as a learner: to Raft, a server that
 * crashed is replaced. The name never leaves the configuration, so a member that an operator has removed cannot come back this way.
 */
export function withRepair(configuration: raftv1.Configuration, member: string): raftv1.Configuration {
  const next = withIncarnation(configuration, member, NEWCOMER);
  if (!isVoter(configuration, member)) return next;
  const without = changed(configuration, { kind: 'remove', member }, 0);
  const { voters, learners } = changed(without, { kind: 'add-learner', member }, Number.POSITIVE_INFINITY);
  return { ...next, voters, learners, repairs: { members: [...votersInRepair(configuration), member].sort() } };
}

/** Learners that were voters before their repair: the leader promotes them once they have caught up. */
export function votersInRepair({ repairs }: raftv1.Configuration): readonly string[] {
  return repairs?.members ?? [];
}

/** `next`, with the repairs of `before` that it has not ended by a promotion or a removal. */
export function keepingRepairs(before: raftv1.Configuration, next: raftv1.Configuration): raftv1.Configuration {
  const members = votersInRepair(before).filter((member) => next.learners.includes(member));
  return members.length === 0 ? next : { ...next, repairs: { members } };
}
