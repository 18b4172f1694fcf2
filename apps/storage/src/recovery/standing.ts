import { type Bus, isUnanswered, type Subjects } from '@orrery/bus';
import { recoveryv1 } from '@orrery/proto';
import type { RaftStatus } from '@orrery/raft';
import type { Milliseconds } from '@orrery/runtime';
import { joins, type StorageConfig } from '../storage-config.ts';

export const History = recoveryv1.Standing_History;
const requestTimeout: Milliseconds = 1_000;

/** By member, without those that do not respond. */
export type Standings = ReadonlyMap<string, recoveryv1.Standing>;

/** What a member with an empty data folder does. `start`: it founds the cluster, or joins it for the first time. */
export type Admission = 'start' | 'repair' | { readonly awaits: readonly string[] };

/** `status` is absent while Raft does not run. */
export function standingOf(
  status: RaftStatus | undefined,
  isRepairing: boolean,
  { problem = '', revision = 0 }: Partial<Pick<recoveryv1.Standing, 'problem' | 'revision'>>,
): recoveryv1.Standing {
  if (status === undefined) return recoveryv1.Standing.fromPartial({ problem });
  const { id, term, leader, configuration } = status;
  return {
    history: term > 0 || isRepairing ? History.HISTORY_EXISTS : History.HISTORY_NONE,
    knownMembers: Object.entries(configuration.incarnations?.of ?? {}).flatMap(([name, life]) => (life ? name : [])),
    votes: leader !== '' && !isRepairing && configuration.voters.includes(id),
    problem,
    revision,
  };
}

export async function askStandings(
  { bus, subjects }: { readonly bus: Bus; readonly subjects: Subjects },
  members: readonly string[],
): Promise<Standings> {
  const ask = (member: string) =>
    bus.request(subjects.recovery(member, 'standing'), new Uint8Array(), { timeoutMs: requestTimeout }).then(
      (data) => [[member, recoveryv1.Standing.decode(data)] as const],
      (error: unknown) => (isUnanswered(error) ? [] : Promise.reject(error)),
    );
  return new Map((await Promise.all(members.map(ask))).flat());
}

/** The first members found a cluster only if all of them are empty: two that have lost their volumes would otherwise outvote the third. */
export function admissionOf(config: StorageConfig, peers: Standings): Admission {
  const { member, members, addedMembers = [] } = config;
  const witnesses = [...peers.values()].filter(({ history }) => history === History.HISTORY_EXISTS);
  const others = members.filter((name) => name !== member);
  if (joins(config)) {
    if (witnesses.length === 0) return { awaits: others };
    return witnesses.some(({ knownMembers }) => knownMembers.includes(member)) ? 'repair' : 'start';
  }
  if (witnesses.length > 0) return 'repair';
  const awaits = [...new Set([...others, ...addedMembers, ...peers.keys()])].filter(
    (name) => name !== member && peers.get(name)?.history !== History.HISTORY_NONE,
  );
  return awaits.length > 0 ? { awaits } : 'start';
}
