import { errorMessage, type Milliseconds, type Timer } from '@orrery/runtime';
import type { Moment } from './history.ts';

export const operationKinds = [
  'advance',
  'pause',
  'resume',
  'restore',
  'fork',
  'import',
  'fault',
  'experiment',
  'upgrade',
] as const;

/** What a user did to the cluster as a whole. */
export interface OperationDescription {
  /** Which operation it is, such as an advance or a restore. */
  readonly kind: (typeof operationKinds)[number];
  /** Who requested it. */
  readonly user: string;
  /** The duration of an advance, the snapshot of a restore, the origin of a fork or import, a fault as the command line has it, or an experiment's name. */
  readonly subject?: string | undefined;
  /** Of a fault: instances, or pods as `namespace/name`. Of an experiment: its namespace. */
  readonly targets?: readonly string[] | undefined;
  /** How long a fault lasts unless it is ended early. */
  readonly durationMs?: Milliseconds | undefined;
  /** Of a fault that is over. */
  readonly strikes?: number | undefined;
  /** The Kubernetes versions of an upgrade. One of Orrery alone has the new build as its `subject`. */
  readonly versions?: { readonly from: string; readonly to: string } | undefined;
  /** Of an experiment. */
  readonly question?: string | undefined;
  /** Of an experiment that has ended. */
  readonly verdict?: string | undefined;
}

/** An entry of the history that is no write. Its own writes have revisions above that of `start`, up to that of `end`. Times are the cluster's. */
export interface Operation extends OperationDescription {
  /** Operations sort by it in the order in which they began. */
  readonly id: string;
  /** The revision and time at which it began. */
  readonly start: Moment;
  /** Absent while it runs, and for good if its process was killed. */
  readonly end?: Moment | undefined;
  /** Of one that runs outside the launcher: the real time by which its process reports again, unless it was killed. */
  readonly leaseEndMs?: Milliseconds | undefined;
  /** Why it failed. */
  readonly error?: string | undefined;
}

/** The whole state of an operation. The log adds `id` and `start` where they are absent, and `end` once it is over. */
export interface OperationReport extends OperationDescription, Partial<Pick<Operation, 'id' | 'start' | 'error'>> {
  readonly isOver: boolean;
  /** JSON that is too large for lists; see `History.detailsOf`. Of an experiment: `{ faults, probes, result }`. */
  readonly details?: unknown;
}

/** Where operations are recorded. */
export interface OperationLog {
  /** Never rejects, and waits for seconds at most. `undefined`: it was not recorded. */
  report(report: OperationReport): Promise<Operation | undefined>;
  /** Of a log that sets `leaseEndMs`: calls `renew` whenever a running operation has to be reported again. */
  keepAlive?(renew: () => void): Timer;
}

/** Adds what was not known at the start. It need not be awaited. */
type AmendOperation = (facts: Partial<OperationDescription> & { readonly details?: unknown }) => void;

/** Does `work` as an entry of the history, which is written before it begins and again when it has ended. Without a log it only does the work. */
export function recordOperation<T>(
  log: OperationLog | undefined,
  description: OperationDescription & { readonly details?: unknown },
  work: (amend: AmendOperation) => Promise<T>,
): Promise<T> {
  return log ? recorded(log, { ...description, isOver: false }, work) : work(() => undefined);
}

async function recorded<T>(log: OperationLog, first: OperationReport, work: (amend: AmendOperation) => Promise<T>) {
  let state = first;
  let reported = Promise.resolve();
  const report = (facts: Partial<OperationReport>): Promise<void> => {
    reported = reported.then(async () => {
      state = { ...state, ...facts };
      const written = await log.report(state);
      if (written) state = { ...state, id: written.id, start: written.start, details: undefined };
    });
    return reported;
  };
  await report({});
  const renewal = log.keepAlive?.(() => void report({}));
  try {
    const result = await work((facts) => void report(facts));
    renewal?.cancel();
    await report({ isOver: true });
    return result;
  } catch (error) {
    renewal?.cancel();
    await report({ isOver: true, error: errorMessage(error) });
    throw error;
  }
}

export function replacesObjects({ kind }: Operation): boolean {
  return kind === 'restore' || kind === 'fork' || kind === 'import';
}

/** The Kubernetes version at a revision. `current` is the cluster's, which a recording file does not know. */
export function versionAt(operations: readonly Operation[], revision: number, current?: string): string | undefined {
  const upgrades = operations.filter(({ versions }) => versions !== undefined);
  const next = upgrades.find(({ start, end = start }) => revision <= end.revision);
  return next?.versions?.from ?? current ?? upgrades.at(-1)?.versions?.to;
}
