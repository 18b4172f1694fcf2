import { Lease } from '@orrery/api/objects';
import type { ObjectChange } from '../cluster-model/cluster-simulation.ts';
import { nameOf } from '../cluster-model/stored-objects.ts';
import type { CandidateWrite } from '../cluster-world/candidates.ts';
import type { Observed } from './invariant.ts';

/** At the revision at which a candidate's write is stored, the Lease has the term in which it was sent. */
export function deposedWrite(
  { objects }: Observed,
  { object }: ObjectChange,
  { machine, claim }: CandidateWrite,
): string | undefined {
  if (claim === undefined) return `${machine} wrote ${nameOf(object)} without ever acquiring its Lease`;
  const { holderIdentity, leaseTransitions = 0 } = objects.get(Lease, claim.lease)?.spec ?? {};
  if (holderIdentity === claim.identity && leaseTransitions === claim.term) return undefined;
  return `${machine} wrote ${nameOf(object)} for term ${claim.term}, in term ${leaseTransitions} of ${holderIdentity || 'nobody'}`;
}
