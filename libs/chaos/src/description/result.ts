import type { Milliseconds } from '@orrery/runtime';

/** `Inconclusive`: the question could not be put, as when the cluster was not steady before. `Aborted`: somebody ended the run. */
export const verdicts = ['Passed', 'Failed', 'Inconclusive', 'Aborted'] as const;
export type Verdict = (typeof verdicts)[number];

/** One round of a fault. Times are those of the clock of whoever injects it. */
export interface FaultRound {
  /** The fault as text. */
  readonly fault: string;
  /** The instances or pods that it selected. */
  readonly targets: readonly string[];
  /** When the round began. */
  readonly from: Milliseconds;
  /** When it ended. */
  readonly to: Milliseconds;
  /** Messages, requests, writes, processes or pods that it has struck. */
  readonly strikes: number;
  /** `strikes` lacks those of an instance that has restarted or did not respond at the end. */
  readonly isLowerBound?: boolean;
  /** What `disk-corrupt` has done to which file of its target. */
  readonly damage?: string;
}

export type StrikeCount = Pick<FaultRound, 'strikes' | 'isLowerBound' | 'damage'>;

export function strikesText({ strikes, isLowerBound, damage }: StrikeCount): string {
  return `${strikes}${isLowerBound ? ' or more' : ''} struck${damage ? `: ${damage}` : ''}`;
}

/** `failing` may heal; `violated` is a promise broken for good; `unknown`: the API did not tell. */
export type ProbeState = 'ok' | 'failing' | 'violated' | 'unknown';

export interface ProbeAnswer {
  readonly state: ProbeState;
  readonly message: string;
}

export interface ProbeRecord {
  /** What is to hold, as a sentence. */
  readonly claim: string;
  /** Each holds until the next one. */
  readonly answers: readonly (ProbeAnswer & { readonly at: Milliseconds })[];
  readonly longestFailure: Milliseconds;
  /** For how long it had no answer, in all. Left out: it always had one. */
  readonly unanswered?: Milliseconds;
  /** The longest time without an answer, with the failures before and after it. */
  readonly longestUnconfirmed?: Milliseconds;
  /** The longest failure that is allowed. Left out: any that ends within `recovery`. */
  readonly tolerance?: Milliseconds;
  /** Why it counts against the experiment. Left out: it does not. */
  readonly objection?: string;
  /** The objection is only that it missed its `tolerate` or `within`: it holds at the end. */
  readonly isLate?: boolean;
}

/** Something that happened beside faults and answers. */
export interface Happening {
  readonly at: Milliseconds;
  readonly source: 'step' | 'change' | 'service' | 'event';
  readonly text: string;
  /** Its lane in the timeline: an object, an instance or the reason of an Event. */
  readonly label?: string | undefined;
}

/** What became of the events between the users' services. */
export interface EventOutcome {
  /** A sentence for each stream that has lost stored events. */
  readonly lost: readonly string[];
  /** The streams that could no longer be read at the end. */
  readonly unavailable: readonly string[];
  /** Sentences on what could not be read before the faults. */
  readonly unchecked: readonly string[];
  /** A sentence for each consumer that had events and handled none. Left out: the run did not wait for consumers. */
  readonly stalled?: readonly string[];
}

/** All that a report shows; plain data. */
export interface ExperimentResult {
  /** The experiment's name. */
  readonly name: string;
  /** From the experiment's spec. */
  readonly question: string;
  /** From the experiment's spec. */
  readonly lesson: string;
  /** The seed that chose the targets. */
  readonly seed: number;
  /** `Passed`, `Failed`, `Inconclusive` or `Aborted`. */
  readonly verdict: Verdict;
  /** One sentence that explains the verdict. */
  readonly reason: string;
  /** When the faults could begin, or the wait for that did. */
  readonly from: Milliseconds;
  /** When the run ended. */
  readonly to: Milliseconds;
  /** Each round of each fault. */
  readonly rounds: readonly FaultRound[];
  /** About faults that never struck, or whose strikes or resource are unknown, and about probes that may have missed a failure. Left out: there are none. */
  readonly warnings?: readonly string[];
  /** Of a failed or inconclusive run: the sentences of `orrery why` at its first failure and at its end. Left out: there are none. */
  readonly problems?: readonly string[];
  /** Whether stored events were lost. Left out: there are no event streams, or the run ended before its recovery. */
  readonly events?: EventOutcome;
  /** When each probe passed and failed. */
  readonly probes: readonly ProbeRecord[];
  /** The other entries of the report's timeline. */
  readonly happenings: readonly Happening[];
}

/** What a report draws over time. */
export type TimeLine = Pick<ExperimentResult, 'from' | 'to' | 'rounds' | 'probes' | 'happenings'>;
