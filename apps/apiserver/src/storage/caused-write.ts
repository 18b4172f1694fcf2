import type { registryv1 } from '@orrery/proto';
import { errorTypeOf, type RecordedSpan } from '@orrery/runtime';
import type { BesideKey, Fence, WriteOutcome } from './key-value-store.ts';
import { causeBeside } from './stored-cause.ts';

export interface WriteOrigin {
  readonly cause?: registryv1.Cause | undefined;
  /** Of a leader's write: its term. */
  readonly fence?: Fence | undefined;
  /** Of the request, if it is traced. */
  readonly span?: RecordedSpan | undefined;
}

type Write = (beside: readonly BesideKey[]) => Promise<WriteOutcome>;
type Operation = 'create' | 'update' | 'delete';

/** Carries out `write` with its cause in the transaction. The cause of a traced one names the request's span, which is how the trace goes on. */
export function causedWrite(
  operation: Operation,
  key: string,
  origin: WriteOrigin,
  write: Write,
): Promise<WriteOutcome> {
  const { cause, span } = origin;
  if (span === undefined) return write(causeBeside(cause));
  const trace = { traceParent: span.traceParent(), traceStartMs: span.traceStartMs };
  return inSpan(span, operation, key, causeBeside(cause && { ...cause, trace }), write);
}

function inSpan(request: RecordedSpan, operation: Operation, key: string, beside: BesideKey[], write: Write) {
  const [, , group, resource] = key.split('/');
  const collection = group === 'core' ? resource : `${resource}.${group}`;
  const attributes = { 'db.operation.name': operation, 'db.collection.name': collection, 'orrery.storage.key': key };
  const span = request.child({ name: `${operation} ${collection}`, kind: 'client', attributes });
  const written = write(beside.map((one) => ({ ...one, traceParent: span.traceParent() })));
  // Beside the caller: one more step in its way would change the order of a seeded cluster's writes.
  written.then(
    (outcome) => {
      span.set(outcome.succeeded ? { 'orrery.revision': outcome.revision } : { 'orrery.storage.conflict': true });
      span.end();
    },
    (error: unknown) => span.end(errorTypeOf(error)),
  );
  return written;
}
