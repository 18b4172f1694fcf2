import type { Experiment, ExperimentResult } from '@orrery/chaos';

/** A row of the list. */
export interface ExperimentRow {
  readonly name: string;
  readonly question: string;
  /** `Pending` until a controller takes it. */
  readonly phase: string;
  readonly reason: string;
  readonly runs: number;
  readonly finishedAt: string | undefined;
}

export interface ExperimentDetails extends ExperimentRow {
  /** As `orrery chaos inject` takes them. */
  readonly faults: readonly string[];
  readonly probes: readonly string[];
  readonly schedule: string | undefined;
  /** Of the last run, once that is over. */
  readonly result: ExperimentResult | undefined;
}

export interface Experiments {
  /** The newest first. */
  readonly rows: readonly ExperimentRow[];
  readonly chosen: ExperimentDetails | undefined;
}

const rowsMax = 200;

/** Chooses the one named, or else the newest. */
export function viewExperiments(all: readonly Experiment[], name: string | undefined): Experiments {
  const timeOf = ({ metadata, status }: Experiment): string => status?.finishedAt ?? metadata.creationTimestamp;
  const sorted = all.toSorted((one, other) => timeOf(other).localeCompare(timeOf(one)));
  const chosen = sorted.find(({ metadata }) => metadata.name === (name ?? metadata.name));
  return { rows: sorted.slice(0, rowsMax).map(rowOf), chosen: chosen && detailsOf(chosen) };
}

function rowOf({ metadata, spec, status }: Experiment): ExperimentRow {
  const { phase = 'Pending', reason = '', run = 0, finishedAt } = status ?? {};
  return { name: metadata.name, question: spec?.question ?? '', phase, reason, runs: run, finishedAt };
}

function detailsOf(experiment: Experiment): ExperimentDetails {
  const { faults = [], probes = [], schedule } = experiment.spec ?? {};
  const result = experiment.status?.result;
  return {
    ...rowOf(experiment),
    faults: faults.map(wordsOf),
    probes: probes.map(wordsOf),
    schedule,
    result: isResult(result) ? result : undefined,
  };
}

function wordsOf({ kind, ...fields }: { readonly kind: string }): string {
  return [kind, ...Object.entries(fields).map(([name, value]) => `${name}=${value}`)].join(' ');
}

/** The CRD takes any JSON there. */
function isResult(result: Partial<ExperimentResult> | undefined): result is ExperimentResult {
  const isListOf = (list: unknown, isItem: (item: Record<string, unknown>) => boolean): boolean =>
    Array.isArray(list) && list.every((item) => typeof item === 'object' && item !== null && isItem(item));
  return (
    Number.isFinite(result?.from) &&
    Number.isFinite(result?.to) &&
    isListOf(result?.rounds, ({ targets }) => Array.isArray(targets)) &&
    isListOf(result?.probes, ({ answers }) => isListOf(answers, () => true)) &&
    isListOf(result?.happenings, () => true)
  );
}
