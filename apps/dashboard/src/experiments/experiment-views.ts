import { dueAt, type Experiment, type ExperimentResult, runNamespaceOf } from '@orrery/chaos';

/** A row of the list. */
export interface ExperimentRow {
  /** Of a run in the history. */
  readonly id?: string | undefined;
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
  /** The next time of its schedule. */
  readonly dueMs?: number | undefined;
  /** Of the run, once that is over. */
  readonly result: ExperimentResult | undefined;
  /** Of a run without an object: who started it, and when by the cluster's clock. */
  readonly run?: { readonly user: string; readonly timeMs: number };
}

export interface ListedExperiment {
  readonly row: ExperimentRow;
  /** When it began, or an object without a run was created. */
  readonly time: string;
  /** The one that the run had to itself. */
  readonly namespace?: string | undefined;
  details(): ExperimentDetails | Promise<ExperimentDetails>;
}

export interface Experiments {
  /** The newest run of each experiment, the newest first. */
  readonly rows: readonly ExperimentRow[];
  /** The runs of the chosen experiment, the newest first. */
  readonly history: readonly ExperimentRow[];
  readonly chosen: ExperimentDetails | undefined;
}

const rowsMax = 200;

/** Chooses the run with the id `run`, or the newest one of the `name`, or else the newest of all. `runs` are in the order in which they began. */
export async function viewExperiments(
  objects: readonly Experiment[],
  runs: readonly ListedExperiment[],
  { name, run }: { readonly name?: string | undefined; readonly run?: string | undefined },
): Promise<Experiments> {
  const all = merged(objects, runs).toReversed();
  const chosen = all.find(({ row }) => (run === undefined ? (name ?? row.name) === row.name : row.id === run));
  const byName = Map.groupBy(all, ({ row }) => row.name);
  const rowsOf = (listed: readonly ListedExperiment[] = []) => listed.slice(0, rowsMax).map(({ row }) => row);
  return {
    rows: rowsOf([...byName.values()].flatMap((listed) => listed.slice(0, 1))),
    history: rowsOf(chosen && byName.get(chosen.row.name)),
    chosen: await chosen?.details(),
  };
}

/** An object takes the place of its last run. One whose run is not recorded is placed by its time. */
function merged(objects: readonly Experiment[], runs: readonly ListedExperiment[]): ListedExperiment[] {
  const all = [...runs];
  for (const object of objects) {
    const { status, metadata } = object;
    const listed = (id?: string): ListedExperiment => ({
      row: { ...rowOf(object), id },
      time: status?.finishedAt ?? metadata.creationTimestamp,
      details: () => ({ ...detailsOf(object), id }),
    });
    const namespace = runNamespaceOf(object);
    const own = all.findLastIndex((one) => one.namespace === namespace);
    const run = all[own];
    if (run) all[own] = { ...listed(run.row.id), time: run.time };
    else {
      const added = listed();
      const before = all.findLastIndex(({ time }) => status?.phase === 'Running' || time <= added.time);
      all.splice(before + 1, 0, added);
    }
  }
  return all;
}

function rowOf({ metadata, spec, status }: Experiment): ExperimentRow {
  const { phase = 'Pending', reason = '', run = 0, finishedAt } = status ?? {};
  return { name: metadata.name, question: spec?.question ?? '', phase, reason, runs: run, finishedAt };
}

function detailsOf(experiment: Experiment): ExperimentDetails {
  const { faults = [], probes = [], schedule } = experiment.spec ?? {};
  const result = experiment.status?.result;
  const dueMs = schedule === undefined ? Number.MAX_VALUE : dueAt(experiment);
  return {
    ...rowOf(experiment),
    faults: faults.map(wordsOf),
    probes: probes.map(wordsOf),
    schedule,
    dueMs: dueMs < Number.MAX_VALUE ? dueMs : undefined,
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
