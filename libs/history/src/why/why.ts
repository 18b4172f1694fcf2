import type { Milliseconds } from '@orrery/runtime';
import type { FieldChange } from '../field-changes.ts';
import { type Cause, type Change, type History, type ObjectRef, refOf, refText } from '../history.ts';
import { objectOf } from '../mask-secrets.ts';
import type { Operation } from '../operation.ts';
import { chainFromUser, chainOfTriggers, sideChain } from './cause-chain.ts';
import { CauseGraph } from './cause-graph.ts';
import { changedFields, lastWrite } from './last-write.ts';
import { OperationCauses } from './operation-causes.ts';

/** One write on the way. */
export interface WhyStep extends ObjectRef {
  /** The revision of the write. */
  readonly revision: number;
  /** When it was committed, in the cluster's time. */
  readonly timeMs: Milliseconds;
  /** Whether it added, modified or deleted the object. */
  readonly type: Change['type'];
  /** Empty where the object is encrypted. */
  readonly kind: string;
  /** Who wrote it and why, if that was recorded. */
  readonly cause: Cause | undefined;
  /** The restore, fault, advance or other operation that led to this write. Only the first step that it led to has it. */
  readonly operation?: Operation;
  /** What a modification changed. Secret values are masked. */
  readonly fields: readonly FieldChange[];
  /** Writes just before this one, by the same writer to the same object, that are left out. */
  readonly repeats: number;
  /** Writes outside the chain that also led to this one, oldest first. A node's loss is found here. */
  readonly triggeredBy: readonly WhyStep[];
}

/** The chain of writes that led to an object's last change. */
export interface Why {
  /** Which object it is about. */
  readonly object: ObjectRef;
  /** The field whose last change is explained, if one was named. */
  readonly field?: string;
  /** Oldest first; each led to the next. The last is the write in question. */
  readonly steps: readonly WhyStep[];
  /**
   * What the first step is. `user`: a user's request or operation. `component`: a component's own initiative, such as a heartbeat. `unknown`: earlier writes, or
   * its cause, are not recorded.
   */
  readonly origin: 'user' | 'component' | 'unknown';
}

export interface WhyOptions {
  /** The last write that changed this field: `spec.replicas`. Default: the object's last write, which may be its deletion. */
  readonly field?: string | undefined;
  /** As of this revision. Default: the newest. */
  readonly at?: number | undefined;
}

/** The chain of writes from a user's request to a write of this object. Throws `HistoryError`. */
export async function why(history: History, ref: ObjectRef, { field, at }: WhyOptions = {}): Promise<Why> {
  const last = await lastWrite(history, ref, at ?? (await history.span()).last.revision, field);
  const graph = new CauseGraph(history);
  const fromUser = await chainFromUser(graph, last);
  const operations = new OperationCauses(history, await history.operations());
  const chain = await operations.shortened(fromUser ?? (await chainOfTriggers(graph, last, new Set())));
  const known = new Set(chain.map(({ revision }) => revision));
  const steps: WhyStep[] = [];
  for (const run of runsOf(chain)) {
    const triggeredBy: WhyStep[] = [];
    const isCaused = steps.length === 0 && operations.begins(chain);
    const side = isCaused ? [] : await sideChain(graph, run.at(-1) as Change, chain, known);
    for (const other of runsOf(await operations.shortened(side)))
      triggeredBy.push(await stepOf(history, other, operations));
    steps.push({ ...(await stepOf(history, run, operations)), triggeredBy });
  }
  const isCutOff = graph.hasMissedWrites || chain[0]?.cause === undefined;
  const origin = fromUser || operations.begins(chain) ? 'user' : isCutOff ? 'unknown' : 'component';
  return { object: refOf(ref), ...(field !== undefined && { field }), steps, origin };
}

/** Consecutive status updates by one writer to one object are one run, and so one step. */
function runsOf(chain: readonly Change[]): Change[][] {
  const runs: Change[][] = [];
  const sameness = (change: Change | undefined): string | undefined =>
    change?.cause?.subresource === 'status' ? `${refText(change)} ${change.cause.user}` : undefined;
  for (const change of chain) {
    const run = runs.at(-1);
    if (sameness(change) !== undefined && sameness(change) === sameness(run?.[0])) run?.push(change);
    else runs.push([change]);
  }
  return runs;
}

async function stepOf(history: History, run: readonly Change[], operations: OperationCauses): Promise<WhyStep> {
  const change = run.at(-1) as Change;
  const { revision, timeMs, type, cause } = change;
  const operation = operations.take(run);
  const write = { ...refOf(change), revision, timeMs, type, kind: objectOf(change)?.kind ?? '', cause };
  const fields = await changedFields(history, change);
  return { ...write, ...(operation && { operation }), fields, repeats: run.length - 1, triggeredBy: [] };
}
