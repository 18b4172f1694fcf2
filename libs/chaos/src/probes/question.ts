import type { ProbeAnswer } from '../description/result.ts';

export interface Answer extends ProbeAnswer {
  /** The probe is described wrongly for this cluster. */
  readonly isMistake?: boolean;
  /** Whether it would be `ok` whatever has become of the pods on these nodes. Left out: that is unknown. */
  holdsWithout?(nodes: readonly string[]): boolean;
}

/** What a probe asks, again and again. */
export interface Question {
  /** What is to hold, as a sentence. */
  readonly claim: string;
  /** Throws where the API does not tell. `signal` aborts at the attempt's timeout, and when the probe stops. */
  ask(signal: AbortSignal): Promise<Answer>;
  /** To get no answer is a failure, not a gap in what is known. */
  readonly needsAnswer?: boolean;
}

export const ok = (message = ''): ProbeAnswer => ({ state: 'ok', message });
export const failing = (message: string): ProbeAnswer => ({ state: 'failing', message });
export const violated = (message: string): ProbeAnswer => ({ state: 'violated', message });
