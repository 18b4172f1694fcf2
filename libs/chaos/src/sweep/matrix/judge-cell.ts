import type { Milliseconds } from '@orrery/runtime';
import type { FaultRound, Happening, TimeLine } from '../../description/result.ts';
import { blamesOf, type ExaminedFault, freshProblems, namingOf } from './judge-naming.ts';
import { type CellOutcome, type MatrixCell, type ProbeName, probeNames } from './matrix-result.ts';
import {
  currentFailure,
  hasFailed,
  isUndecided,
  longestStop,
  type ProbeSamples,
  probeRecord,
} from './probe-samples.ts';

/** A noticed fault has to be named within it. */
export const namingTime: Milliseconds = 30_000;
/** How long a fault lasts that disturbs nothing. */
export const faultTimeMin: Milliseconds = 4_000;
/** A freeze cannot be ended early. It outlasts a takeover that meets the aim. */
export const freezeTime: Milliseconds = 8_000;
const stopAim: Milliseconds = 5_000;
/** An attempt that is younger says nothing yet, and with overlapping attempts there may always be one. */
const attemptAgeMin: Milliseconds = 250;

/** A cell while it runs. */
export interface CellView extends ExaminedFault {
  /** Without those that are not measured. */
  readonly probes: ReadonlyMap<ProbeName, ProbeSamples>;
  readonly now: Milliseconds;
}

/** A cell at its end. */
export interface CellObservation extends CellView {
  /** Left out: the fault was rejected. */
  readonly round?: FaultRound | undefined;
  readonly rejection?: string | undefined;
  readonly losses: readonly string[];
  /** All writes and event streams were read back. */
  readonly isLossKnown: boolean;
  readonly unrecovered?: string | undefined;
  /** The load of the command's host, if it was too busy. */
  readonly overload?: string | undefined;
  readonly happenings: readonly Happening[];
}

export function isNoticed({ probes, now }: CellView): boolean {
  return [...probes.values()].some((probe) => longestStop(probe, now) > 0);
}

export function awaitsNaming(view: CellView): boolean {
  return isNoticed(view) && view.now - view.from < namingTime && namingOf(view).state === 'unnamed';
}

/** Whether a longer fault would still show something: if it is noticed, how long a takeover needs, or when it is named. */
export function needsMoreTime(view: CellView): boolean {
  const { target, from, now } = view;
  const probes = [...view.probes.values()];
  if (now - from < faultTimeMin || awaitsNaming(view)) return true;
  // An examination takes longest where an instance is silent.
  if (view.examinations?.length === 0) return true;
  if (!isNoticed(view)) return probes.some((probe) => isUndecided(probe, now - attemptAgeMin, now));
  const hasOpenStop = (probe: ProbeSamples) =>
    currentFailure(probe, now) !== undefined || isUndecided(probe, from + faultTimeMin, now);
  return target.hasPeers && probes.some(hasOpenStop);
}

export function judgeCell(observed: CellObservation): MatrixCell {
  const { target, fault, probes, now, round, rejection, losses, unrecovered } = observed;
  const stopOf = (name: ProbeName) => {
    const probe = probes.get(name);
    return probe ? longestStop(probe, now) : null;
  };
  const stops = Object.fromEntries(probeNames.map((name) => [name, stopOf(name)])) as MatrixCell['stops'];
  const missedAims = probeNames
    .map((probe) => ({ probe, stop: stops[probe] ?? 0, aim: stopAim }))
    .filter(({ stop, aim }) => target.hasPeers && stop > aim);
  const { strikes = 0, isLowerBound, damage, from = 0, to = 0 } = round ?? {};
  const facts = {
    ...{ service: target.service, fault, instance: target.instance, duration: to - from, rejection },
    ...{ strikes, ...(isLowerBound && { isLowerBound }), ...(damage && { damage }), stops, losses },
    lost: losses.length > 0 ? 'yes' : observed.isLossKnown ? 'no' : 'unknown',
    isNoticed: isNoticed(observed),
    hasFailedProbe: [...probes.values()].some(({ samples }) => samples.some(hasFailed)),
    naming: namingOf(observed),
    blames: blamesOf(observed),
    ...{ missedAims, unrecovered, timeLine: timeLineOf(observed) },
  } as const;
  const cell = { ...facts, outcome: outcomeOf(facts) };
  const reason = mayBeOverload(cell) ? overloadOf(observed) : undefined;
  return reason === undefined ? cell : { ...cell, outcome: 'inconclusive', reason };
}

/** A late probe, or an instance that is slow, need not come from the fault: an overloaded host brings both about. */
function mayBeOverload({ outcome, blames, hasFailedProbe }: MatrixCell): boolean {
  return outcome === 'blames' ? blames.every(({ isSlowness }) => isSlowness) : outcome === 'unnamed' && !hasFailedProbe;
}

function overloadOf(observed: CellObservation): string | undefined {
  if (observed.overload !== undefined) return tooBusy(observed.overload);
  return freshProblems(observed).find(({ problem }) => problem.reason === 'Overloaded')?.problem.sentence;
}

export function tooBusy(overload: string): string {
  return `the host is too busy to judge it, with ${overload}`;
}

function outcomeOf(cell: Omit<MatrixCell, 'outcome'>): CellOutcome {
  const { naming } = cell;
  if (cell.lost === 'yes') return 'lost';
  if (cell.unrecovered !== undefined) return 'unrecovered';
  if (cell.blames.length > 0) return 'blames';
  // What the probes saw meanwhile had another cause.
  if (cell.strikes === 0 && !(cell.isLowerBound && cell.isNoticed)) return 'unstruck';
  if (!cell.isNoticed) return 'unnoticed';
  if (naming.state === 'unnamed' || (naming.state === 'named' && naming.after > namingTime)) return 'unnamed';
  return cell.missedAims.length > 0 ? 'missesAim' : 'noticed';
}

function timeLineOf(observed: CellObservation): TimeLine {
  const { from, now, round, probes } = observed;
  const said = Map.groupBy(
    freshProblems(observed),
    ({ problem }) => `${problem.reason} ${problem.instances} ${problem.isCause}`,
  );
  const sentences = [...said.values()].flatMap((all) =>
    all.slice(0, 1).map(({ problem, after }): Happening => {
      const text = `${problem.isCause ? 'why, as a cause' : 'why'}: ${problem.sentence}`;
      return { at: from + after, source: 'service', label: 'orrery why', text };
    }),
  );
  return {
    from,
    to: now,
    rounds: round ? [round] : [],
    probes: [...probes.values()].map((probe) => probeRecord(probe, from, now)),
    happenings: [...observed.happenings, ...sentences],
  };
}
