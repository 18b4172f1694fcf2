import type { ProbeAnswer } from '../description/result.ts';

/** What a probe asks, again and again. */
export interface Question {
  /** What is to hold, as a sentence. */
  readonly claim: string;
  /** Throws where the API does not tell. */
  ask(): Promise<ProbeAnswer>;
  /** To get no answer is a failure, not a gap in what is known. */
  readonly needsAnswer?: boolean;
}

export const ok = (message = ''): ProbeAnswer => ({ state: 'ok', message });
export const failing = (message: string): ProbeAnswer => ({ state: 'failing', message });
export const violated = (message: string): ProbeAnswer => ({ state: 'violated', message });
