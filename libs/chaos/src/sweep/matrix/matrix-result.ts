import type { Milliseconds } from '@orrery/runtime';
import type { StrikeCount, TimeLine } from '../../description/result.ts';

export const probeNames = ['writes', 'scheduling', 'dns', 'ingress'] as const;
export type ProbeName = (typeof probeNames)[number];

export const probeTitles: Readonly<Record<ProbeName, string>> = {
  writes: 'writes',
  scheduling: 'scheduling',
  dns: 'DNS',
  ingress: 'Ingress',
};

/** The first that applies to a cell. */
export type CellOutcome =
  'lost' | 'unrecovered' | 'blames' | 'unnamed' | 'unstruck' | 'missesAim' | 'noticed' | 'unnoticed';

/** What `orrery why` said of the struck instance. `after` counts from the beginning of the fault. */
export type Naming =
  | { readonly state: 'named'; readonly after: Milliseconds; readonly sentence: string }
  | { readonly state: 'unnamed' | 'not measured' };

/** A problem that `orrery why` gave as a cause, and that names only other instances or hosts. */
export interface Blame {
  readonly blamed: readonly string[];
  readonly after: Milliseconds;
  readonly sentence: string;
  /** It was blamed for being slow. */
  readonly isSlowness?: true;
}

/** One fault of one instance. Plain data. */
export interface MatrixCell extends StrikeCount {
  readonly service: string;
  /** Its name in the catalogue. */
  readonly fault: string;
  readonly instance: string;
  readonly outcome: CellOutcome;
  /** How long the fault lasted. */
  readonly duration: Milliseconds;
  /** Why the fault could not be injected. */
  readonly rejection?: string | undefined;
  /** The longest stop of each probe: 0 if it never failed and was never late, `null` if it was not measured. */
  readonly stops: Readonly<Record<ProbeName, Milliseconds | null>>;
  /** Whether an acknowledged write or a stored event was lost. */
  readonly lost: 'yes' | 'no' | 'unknown';
  readonly losses: readonly string[];
  /** A probe failed or was late. */
  readonly isNoticed: boolean;
  /** A probe failed, and was not only late. */
  readonly hasFailedProbe: boolean;
  readonly naming: Naming;
  readonly blames: readonly Blame[];
  /** Empty too where no other instance could take over. */
  readonly missedAims: readonly {
    readonly probe: ProbeName;
    readonly stop: Milliseconds;
    readonly aim: Milliseconds;
  }[];
  /** What did not work again after the fault. */
  readonly unrecovered?: string | undefined;
  /** The lines of earlier attempts at this cell, which an overloaded host may have spoilt. */
  readonly earlierAttempts?: readonly string[];
  readonly timeLine: TimeLine;
}

/** The result of `orrery chaos sweep --all-faults`. Plain data. */
export interface Matrix {
  /** The planned cells: each service with the names of its faults. */
  readonly rows: readonly { readonly service: string; readonly faults: readonly string[] }[];
  /** The cells that have run, in their order. */
  readonly cells: readonly MatrixCell[];
  /** Why the other cells have not run. */
  readonly endedEarly?: string | undefined;
}

const failures: readonly CellOutcome[] = ['lost', 'unrecovered', 'blames', 'unnamed'];

export function isFailure({ outcome }: MatrixCell): boolean {
  return failures.includes(outcome);
}

/** What a matrix was meant to show and does not. Of all faults, some have nothing to strike, so only the `named` ones must. */
export function matrixGaps({ cells }: Matrix, named: readonly string[] = []): string[] {
  const struck = new Set(cells.filter(({ strikes }) => strikes > 0).map(({ fault }) => fault));
  if (struck.size === 0) return ['no fault struck'];
  return [
    ...[...new Set(named)].filter((fault) => !struck.has(fault)).map((fault) => `${fault} never struck`),
    ...cells
      .filter(({ lost }) => lost === 'unknown')
      .map(({ fault, instance }) => `it is unknown whether ${fault} of ${instance} lost anything`),
  ];
}

/** A late probe, or an instance that is slow, need not come from the fault: an overloaded host brings both about. Only a repetition tells. */
export function mayBeOverload({ outcome, blames, hasFailedProbe }: MatrixCell): boolean {
  return outcome === 'blames' ? blames.every(({ isSlowness }) => isSlowness) : outcome === 'unnamed' && !hasFailedProbe;
}

export function needsAttention(cell: MatrixCell): boolean {
  return (
    isFailure(cell) || cell.missedAims.length > 0 || cell.rejection !== undefined || cell.earlierAttempts !== undefined
  );
}
