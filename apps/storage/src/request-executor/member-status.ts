import type { Quota } from '@orrery/kv';
import type { storagev1 } from '@orrery/proto';
import { ORRERY_VERSION } from '@orrery/service';
import type { RaftNode } from '../consensus/raft-node.ts';
import type { StateMachine } from '../state-machine/state-machine.ts';

export interface MemberStatusParts {
  readonly member: string;
  readonly node: RaftNode;
  readonly state: StateMachine;
  readonly quota: Quota;
  readonly publishedRevision: () => number;
}

/** What a member knows about itself, without asking others. */
export function memberStatus({
  member,
  node,
  state,
  quota,
  publishedRevision,
}: MemberStatusParts): storagev1.StatusResponse {
  const { leader, term, commit, applied, configuration, followers } = node.status();
  return {
    leader,
    raftIndex: commit,
    raftApplied: applied,
    ...(followers.length > 0 && { raftReplicated: Math.min(...followers.map(({ match }) => match)) }),
    raftTerm: term,
    compactRevision: state.store.compactRevision,
    publishedRevision: publishedRevision(),
    keys: state.store.keys,
    bytesUsed: state.store.bytesUsed,
    bytesAllocated: state.store.bytesAllocated,
    quotaBytes: quota.bytesMax,
    alarms: [...state.alarms.all()],
    isLearner: configuration.learners.includes(member),
    version: ORRERY_VERSION,
  };
}
