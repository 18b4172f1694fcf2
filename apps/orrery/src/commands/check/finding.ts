import type { ScannedDocument } from '@orrery/manifests';

/** What a version does with an object, other than accept it silently. The worst first. */
export const verdicts = ['rejected', 'dropped', 'deprecated', 'warning', 'suspect', 'skipped'] as const;

export type Verdict = (typeof verdicts)[number];

export interface CheckedDocument extends ScannedDocument {
  /** The chart's `ci` file with which it was rendered. */
  readonly valuesFile?: string;
  readonly findings: readonly Finding[];
}

export interface Finding {
  readonly verdict: Verdict;
  readonly message: string;
}
