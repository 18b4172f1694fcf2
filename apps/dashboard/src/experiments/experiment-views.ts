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
  /** Of a run without an object: who started it, and when by the cluster's clock. */
  readonly run?: { readonly user: string; readonly timeMs: number };
}

export interface ListedExperiment {
  readonly row: ExperimentRow;
  /** Sorts the list. */
  readonly time: string;
  details(): ExperimentDetails | Promise<ExperimentDetails>;
}

export interface Experiments {
  /** The newest first. */
  readonly rows: readonly ExperimentRow[];
  readonly chosen: ExperimentDetails | undefined;
}

const rowsMax = 200;

/** Chooses the one named, or else the newest. An object stands for the runs of its name. */
export async function viewExperiments(
  objects: readonly Experiment[],
  runs: readonly ListedExperiment[],
  name: string | undefined,
): Promise<Experiments> {
  const listed = objects.map((one) => ({
    row: rowOf(one),
    time: one.status?.finishedAt ?? one.metadata.creationTimestamp,
    details: () => detailsOf(one),
  }));
  const byName = new Map([...runs, ...listed].map((one) => [one.row.name, one]));
  const sorted = [...byName.values()].sort((one, other) => other.time.localeCompare(one.time));
  const chosen = name === undefined ? sorted[0] : byName.get(name);
  return { rows: sorted.slice(0, rowsMax).map(({ row }) => row), chosen: await chosen?.details() };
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

export function wordsOf({ kind, ...fields }: { readonly kind?: unknown }): string {
  return [kind, ...Object.entries(fields).map(([name, value]) => `${name}=${value}`)].join(' ');
}

/** The CRD takes any JSON there. */
export function isResult(result: Partial<ExperimentResult> | undefined): result is ExperimentResult {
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
