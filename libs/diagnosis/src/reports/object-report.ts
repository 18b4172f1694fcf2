import {
  HistoryError,
  type ObjectRef,
  type Paint,
  refOf,
  resolveKind,
  resolveObject,
  unpainted,
  type Why,
  why,
  whyText,
} from '@orrery/history';
import { plain } from '@orrery/runtime';
import type { RecordedSource } from '../evidence/cluster-source.ts';
import { diagnoseCluster } from '../evidence/diagnose-cluster.ts';
import type { Diagnosis } from '../model/diagnosis.ts';
import { diagnosisLines } from '../text/report-lines.ts';

/** What is wrong with an object, and the chain of writes to its last change. */
export interface ObjectReport extends Why {
  /** What is wrong with the object, if anything. */
  readonly diagnosis: Diagnosis;
  /** Why `steps` is empty. */
  readonly notRecorded?: string;
}

interface Question {
  /** `KIND/NAME`. */
  readonly object: string;
  readonly namespace: string;
  readonly field?: string | undefined;
}

/** Throws `HistoryError`, also for an object or field that never existed, unless a problem explains that. */
export async function objectReport(
  source: RecordedSource & { readonly at: number },
  question: Question,
): Promise<ObjectReport> {
  const { history, at } = source;
  const { object, namespace, field } = question;
  const found = await resolveObject(history, object, namespace, at).catch(keepNotRecorded);
  const isAbsent = found instanceof HistoryError;
  const ref = isAbsent ? await absentRef(source, at, question) : found;
  const chain = isAbsent ? found : await why(history, ref, { field, at }).catch(keepNotRecorded);
  const diagnosis = await (await diagnoseCluster(source)).explain(ref);
  if (!(chain instanceof HistoryError)) return { ...chain, diagnosis };
  if (diagnosis.health !== 'problem' && (isAbsent || field !== undefined)) throw chain;
  return {
    object: ref,
    ...(field !== undefined && { field }),
    steps: [],
    origin: 'unknown',
    diagnosis,
    notRecorded: chain.message,
  };
}

/** As `orrery why KIND/NAME` prints it. */
export function objectReportText(report: ObjectReport, paint: Paint = unpainted): string {
  const [sentence = '', ...details] = diagnosisLines(report.diagnosis);
  const isProblem = report.diagnosis.health === 'problem';
  const heading = `What led to its last write${isProblem ? ', which need not be the cause' : ''}:`;
  const chain = report.notRecorded
    ? [paint('dim', plain(report.notRecorded))]
    : [paint('dim', heading), whyText(report, paint)];
  return [paint('bold', sentence), ...details, '', ...chain].join('\n');
}

async function absentRef({ history }: RecordedSource, at: number, { object, namespace }: Question): Promise<ObjectRef> {
  const [kind = '', name = ''] = object.split('/');
  const stored = await resolveKind(history, kind, at);
  return refOf({ ...stored, namespace: stored.namespaced ? namespace : '', name });
}

function keepNotRecorded(error: unknown): HistoryError {
  if (error instanceof HistoryError && error.reason === 'not-recorded') return error;
  throw error;
}
