import type { Milliseconds } from '@orrery/runtime';
import { type FieldChange, fieldChanges } from '../field-changes.ts';
import { type Cause, type Change, type History, type ObjectRef, refOf, refText } from '../history.ts';
import { objectOf } from '../mask-secrets.ts';
import { chainFromUser, chainOfTriggers, sideChain } from './cause-chain.ts';
import { CauseGraph } from './cause-graph.ts';
import { lastWrite, versionBefore } from './last-write.ts';

/** One write on the way. */
export interface WhyStep extends ObjectRef {
  readonly revision: number;
  readonly timeMs: Milliseconds;
  readonly type: Change['type'];
  /** Empty where the object is encrypted. */
  readonly kind: string;
  readonly cause: Cause | undefined;
  /** What a modification changed. Secret values are masked. */
  readonly fields: readonly FieldChange[];
  /** Writes just before this one, by the same writer to the same object, that are left out. */
  readonly repeats: number;
  /** Writes outside the chain that also led to this one, oldest first. A node's loss is found here. */
  readonly triggeredBy: readonly WhyStep[];
}

export interface Why {
  readonly object: ObjectRef;
  readonly field?: string;
  /** Oldest first; each led to the next. The last is the write in question. */
  readonly steps: readonly WhyStep[];
  /**
   * What the first step is. `user`: a user's request. `component`: a component's own initiative, such as a heartbeat. `unknown`: earlier writes, or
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
  const chain = fromUser ?? (await chainOfTriggers(graph, last, new Set()));
  const known = new Set(chain.map(({ revision }) => revision));
  const steps: WhyStep[] = [];
  for (const [change, repeats] of withoutRepeats(chain)) {
    const triggeredBy: WhyStep[] = [];
    const side = await sideChain(graph, change, chain, known);
    for (const [other, count] of withoutRepeats(side)) triggeredBy.push(await stepOf(history, other, count));
    steps.push({ ...(await stepOf(history, change, repeats)), triggeredBy });
  }
  const isCutOff = graph.hasMissedWrites || chain[0]?.cause === undefined;
  const origin = fromUser ? 'user' : isCutOff ? 'unknown' : 'component';
  return { object: refOf(ref), ...(field !== undefined && { field }), steps, origin };
}

/** Of consecutive status updates by one writer to one object only the last stays, with the number of those left out. */
function withoutRepeats(chain: readonly Change[]): [change: Change, repeats: number][] {
  const kept: [Change, number][] = [];
  const sameness = (change: Change): string | undefined =>
    change.cause?.subresource === 'status' ? `${refText(change)} ${change.cause.user}` : undefined;
  for (const change of chain) {
    const [before, repeats = 0] = kept.at(-1) ?? [];
    const isRepeat = before !== undefined && sameness(change) !== undefined && sameness(change) === sameness(before);
    if (isRepeat) kept.pop();
    kept.push([change, isRepeat ? repeats + 1 : 0]);
  }
  return kept;
}

async function stepOf(history: History, change: Change, repeats: number): Promise<WhyStep> {
  const { revision, timeMs, type, cause } = change;
  const previous = type === 'MODIFIED' ? await versionBefore(history, change) : undefined;
  const [before, after] = [previous && objectOf(previous), objectOf(change)];
  const fields = before && after ? fieldChanges(change, before, after) : [];
  return { ...refOf(change), revision, timeMs, type, kind: after?.kind ?? '', cause, fields, repeats, triggeredBy: [] };
}
