import type { Milliseconds } from '@orrery/runtime';
import type { StrikeCount, TimeLine, Verdict } from '../../description/result.ts';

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
  | 'lost'
  | 'failed'
  | 'unrecovered'
  | 'blames'
  | 'unnamed'
  | 'unstruck'
  | 'inconclusive'
  | 'missesAim'
  | 'noticed'
  | 'unnoticed';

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
  /** Or `user=NAME`. */
  readonly service: string;
  /** Its name in the catalogue, or `none`. */
  readonly fault: string;
  /** The one that was struck. */
  readonly instance: string;
  /** `unnoticed`, `noticed` and `missesAim` pass, `unstruck` and `inconclusive` prove nothing, and the others fail. */
  readonly outcome: CellOutcome;
  /** How long the fault lasted. */
  readonly duration: Milliseconds;
  /** Why the fault could not be injected. */
  readonly rejection?: string | undefined;
  /** The longest stop of each probe: 0 if it never failed and was never late, `null` if it was not measured. */
  readonly stops: Readonly<Record<ProbeName, Milliseconds | null>>;
  /** Whether an acknowledged write or a stored event was lost. */
  readonly lost: 'yes' | 'no' | 'unknown';
  /** A sentence for each loss. */
  readonly losses: readonly string[];
  /** A probe failed or was late. */
  readonly isNoticed: boolean;
  /** A probe failed, and was not only late. */
  readonly hasFailedProbe: boolean;
  /** Whether `orrery why` named the instance. */
  readonly naming: Naming;
  /** The other instances that it gave as a cause. */
  readonly blames: readonly Blame[];
  /** Empty too where no other instance could take over. */
  readonly missedAims: readonly {
    readonly probe: ProbeName;
    readonly stop: Milliseconds;
    readonly aim: Milliseconds;
  }[];
  /** What did not work again after the fault. */
  readonly unrecovered?: string | undefined;
  /** Of a cell that is `failed` or `inconclusive`: why, with the probe of the user's experiment. */
  readonly reason?: string | undefined;
  /** Of such a cell: the sentences of `orrery why`. */
  readonly problems?: readonly string[] | undefined;
  /** The fault, the probes' answers and what else happened. */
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

/** How the cells of one sweep are run and judged. */
export interface CellRunner {
  start?(warn: (warning: string) => void): Promise<void>;
  /** `end` says why no further cell can be judged. */
  run(service: string, fault: string): Promise<{ readonly cell: MatrixCell; readonly end?: string | undefined }>;
  close?(): Promise<void>;
}

const failures: readonly CellOutcome[] = ['lost', 'failed', 'unrecovered', 'blames', 'unnamed'];

export function isFailure({ outcome }: MatrixCell): boolean {
  return failures.includes(outcome);
}

export function verdictOfCell(cell: MatrixCell): Exclude<Verdict, 'Aborted'> {
  if (isFailure(cell)) return 'Failed';
  return ['unstruck', 'inconclusive'].includes(cell.outcome) || cell.lost === 'unknown' ? 'Inconclusive' : 'Passed';
}

/** Without `isStrict`, inconclusive cells count only if no cell has passed. */
export function verdictOfMatrix({ cells, endedEarly }: Matrix, isStrict = true): Exclude<Verdict, 'Aborted'> {
  const verdicts = cells.map(verdictOfCell);
  if (verdicts.includes('Failed')) return 'Failed';
  const isOpen = endedEarly !== undefined || !verdicts.includes('Passed');
  return isOpen || (isStrict && verdicts.includes('Inconclusive')) ? 'Inconclusive' : 'Passed';
}

export function needsAttention(cell: MatrixCell): boolean {
  return verdictOfCell(cell) !== 'Passed' || cell.missedAims.length > 0;
}
