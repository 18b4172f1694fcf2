import { recordOperation } from '@orrery/history';
import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import { type ChaosCluster, userOf } from '../cluster/chaos-cluster.ts';
import { millisecondsOf } from '../description/check-value.ts';
import { durationOf } from '../description/fault.ts';
import { faultText } from '../description/fault-words.ts';
import type { FaultRound } from '../description/result.ts';
import type { Round } from './round.ts';
import { strike } from './strike.ts';
import { checkTargets } from './targets.ts';

/** Told of each round when it has begun, and again with its strikes when it is over. */
export interface RoundListener {
  begun?(targets: readonly string[], at: Milliseconds): void;
  ended?(round: FaultRound): void;
  /** The fault's resource is unknown, or all its rounds are over without a known strike. Each warning comes once. */
  warned?(warning: string): void;
}

/** Plays all rounds of a checked fault at their times. Resolves when the last one is over, or `signal` has ended it. Throws `ChaosError`. */
export async function playFault(
  cluster: ChaosCluster,
  plan: Omit<Round, 'warn'>,
  listener: RoundListener,
): Promise<void> {
  const { clock, timers } = cluster.host;
  const { fault, signal } = plan;
  checkTargets(cluster, fault);
  const warnings = new Set<string>();
  const warn = (warning: string): void => {
    if (!warnings.has(warning)) listener.warned?.(warning);
    warnings.add(warning);
  };
  let hasStruck = false;
  let mayHaveStruck = false;
  const first = clock.monotonic() + millisecondsOf(fault.after);
  for (let index = 0; index < (fault.times ?? 1); index += 1) {
    const wait = first + index * millisecondsOf(fault.every, durationOf(fault)) - clock.monotonic();
    if (wait > 0) await sleepOrStop(timers, wait, signal);
    if (signal.aborted) break;
    const round = { ...plan, warn, id: `${plan.id}${index}/`, seed: `${plan.seed}/${index}` };
    const played = await playRound(cluster, round, listener);
    hasStruck ||= played.strikes > 0;
    mayHaveStruck ||= played.isLowerBound === true;
    listener.ended?.(played);
  }
  if (hasStruck) return;
  const outcome = mayHaveStruck
    ? 'has an unknown number of strikes: an instance restarted or did not respond'
    : 'never struck';
  warn(`the fault "${faultText(fault)}" ${outcome}`);
}

/** Each round is an entry of the history. */
function playRound(cluster: ChaosCluster, round: Round, listener: RoundListener): Promise<FaultRound> {
  const { clock } = cluster.host;
  const text = faultText(round.fault);
  const entry = { kind: 'fault', user: userOf(cluster), subject: text, durationMs: durationOf(round.fault) } as const;
  return recordOperation(cluster.operations, entry, async (amend) => {
    const from = clock.now();
    const { targets, ended } = await strike(cluster, round);
    amend({ targets });
    listener.begun?.(targets, from);
    const count = await ended;
    // `why` rules out a fault with zero strikes as a cause.
    if (count.strikes > 0 || !count.isLowerBound) amend({ strikes: count.strikes });
    return { fault: text, targets, from, to: clock.now(), ...count };
  });
}
