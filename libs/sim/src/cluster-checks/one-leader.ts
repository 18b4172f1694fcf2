import { Lease } from '@orrery/api/objects';
import type { CandidateWrite } from '../cluster-world/candidates.ts';
import type { Observed } from './invariant.ts';

/** Leases do not fence: a resumed process works until its next renewal (2 s) has failed (2 s) and its controllers have stopped (3 s). */
const thawMs = 7_000;

/** A candidate sends no write once another one has taken over its Lease. */
export function deposedWrite(
  { objects, disturbances }: Observed,
  { machine, request, claim }: CandidateWrite,
): string | undefined {
  if (claim === undefined) return `${machine} sent ${request} without ever acquiring its Lease`;
  const { holderIdentity, leaseTransitions = 0 } = objects.get(Lease, claim.lease)?.spec ?? {};
  // The log may not show yet that this candidate has won.
  if (!holderIdentity || holderIdentity === claim.identity || leaseTransitions < claim.term) return undefined;
  if (disturbances.now <= (disturbances.pausedUntil.get(machine) ?? Number.NEGATIVE_INFINITY) + thawMs)
    return undefined;
  return `${machine} sent ${request} while ${holderIdentity} holds the Lease`;
}
