import type { ExperimentResult } from '../../description/result.ts';
import { tooBusy } from './judge-cell.ts';
import { noFault } from './matrix-plan.ts';
import type { MatrixCell } from './matrix-result.ts';

/** A cell in which the user's experiment has run. */
interface ExperimentObservation extends Pick<MatrixCell, 'service' | 'fault' | 'instance'> {
  readonly result: ExperimentResult;
  /** Why the struck instance has not become healthy again. */
  readonly sickness?: string | undefined;
  /** The host's load, if it was too busy. */
  readonly overload?: string | undefined;
}

export function judgeExperimentCell(observed: ExperimentObservation): MatrixCell {
  const { service, fault, instance, result } = observed;
  const { rounds, probes, happenings, events, from, to } = result;
  const { strikes = 0, isLowerBound, from: begun = 0, to: ended = 0 } = rounds[0] ?? {};
  const losses = events?.lost ?? [];
  const isNoticed = probes.some(({ longestFailure }) => longestFailure > 0);
  const judged = outcomeOf(observed) ?? { outcome: isNoticed ? 'noticed' : 'unnoticed' };
  return {
    ...{ service, fault, instance, ...judged, duration: ended - begun, strikes, ...(isLowerBound && { isLowerBound }) },
    stops: { writes: null, scheduling: null, dns: null, ingress: null },
    ...{ lost: losses.length > 0 ? 'yes' : 'no', losses, isNoticed, hasFailedProbe: isNoticed },
    ...{ naming: { state: 'not measured' }, blames: [], missedAims: [], problems: result.problems },
    timeLine: { from, to, rounds, probes, happenings },
  };
}

function outcomeOf(observed: ExperimentObservation): Pick<MatrixCell, 'outcome' | 'reason'> | undefined {
  const { result, fault, instance, sickness, overload } = observed;
  const { verdict, reason, rounds, events } = result;
  if (events?.lost.length) return { outcome: 'lost', reason };
  if (verdict === 'Failed' && overload !== undefined && isOnlyLate(result))
    return { outcome: 'inconclusive', reason: `${tooBusy(overload)}: ${reason}` };
  if (verdict === 'Failed') return { outcome: 'failed', reason };
  if (sickness !== undefined) return { outcome: 'failed', reason: `${instance} stays unhealthy: ${sickness}` };
  // The consumer had events, and handled none for as long as recovery may take.
  if (events?.stalled?.length) return { outcome: 'failed', reason };
  const isUnstruck = fault !== noFault && rounds.some(({ strikes, isLowerBound }) => strikes === 0 && !isLowerBound);
  if (isUnstruck) return { outcome: 'unstruck' };
  return verdict === 'Passed' ? undefined : { outcome: 'inconclusive', reason };
}

/** Its probes missed a time limit, and nothing was broken for good. */
function isOnlyLate({ probes }: ExperimentResult): boolean {
  const objecting = probes.filter(({ objection }) => objection);
  return objecting.length > 0 && objecting.every(({ isLate }) => isLate);
}
