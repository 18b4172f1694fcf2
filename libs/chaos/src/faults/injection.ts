import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { millisecondsOf } from '../description/check-value.ts';
import { durationOf } from '../description/fault.ts';
import { faultText } from '../description/fault-words.ts';
import type { FaultRound } from '../description/result.ts';
import { type Round, strike } from './strike.ts';

/** Told of each round when it has begun, and again with its strikes when it is over. */
export interface RoundListener {
  begun?(targets: readonly string[], at: Milliseconds): void;
  ended?(round: FaultRound): void;
}

/** Plays all rounds of a checked fault at their times. Resolves when the last one is over, or `signal` has ended it. Throws `ChaosError`. */
export async function playFault(cluster: ChaosCluster, plan: Round, listener: RoundListener): Promise<void> {
  const { clock, timers } = cluster.host;
  const { fault, signal } = plan;
  const first = clock.monotonic() + millisecondsOf(fault.after);
  for (let index = 0; index < (fault.times ?? 1); index += 1) {
    const wait = first + index * millisecondsOf(fault.every, durationOf(fault)) - clock.monotonic();
    if (wait > 0) await sleepOrStop(timers, wait, signal);
    if (signal.aborted) return;
    const round = { ...plan, id: `${plan.id}${index}/`, seed: `${plan.seed}/${index}` };
    const from = clock.now();
    const { targets, ended } = await strike(cluster, round);
    listener.begun?.(targets, from);
    const strikes = await ended;
    listener.ended?.({ fault: faultText(fault), targets, from, to: clock.now(), strikes });
  }
}
