import { catchupv1, encodeMessage } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';
import type { Bus, LogEntry, LogPosition, Subscription } from '../bus.ts';

/** A part of a log, straight from its writer. */
export interface CatchUpBatch {
  /** All matching entries behind the requested position, up to and including `upTo`. */
  readonly entries: readonly LogEntry[];
  /** The requested position where the writer has nothing newer, or no longer has the next entry. */
  readonly upTo: LogPosition;
  /** The writer's newest position. */
  readonly last: LogPosition;
}

/** The subject ends in the filter, so that the broker's permissions decide what a consumer may read, as for JetStream consumers. */
export function catchUpSubject(log: string, filter: string): string {
  return `_CATCH_UP.${log}.${filter}`;
}

/** Lets the consumers of `log` read from its writer. `read` bounds the size of a batch. */
export function serveCatchUp(
  bus: Bus,
  log: string,
  read: (after: LogPosition, filter: string) => CatchUpBatch,
): Promise<Subscription> {
  const prefixLength = catchUpSubject(log, '').length;
  return bus.serve(catchUpSubject(log, '>'), ({ subject, data }) => {
    const { entries, upTo, last } = read(catchupv1.CatchUpRequest.decode(data).after, subject.slice(prefixLength));
    return encodeMessage(catchupv1.CatchUpResponse, { entries: [...entries], upTo, last });
  });
}

/** Throws what `Bus.request` throws. */
export async function requestCatchUp(
  bus: Pick<Bus, 'request'>,
  subject: string,
  after: LogPosition,
  timeoutMs: Milliseconds,
): Promise<CatchUpBatch> {
  const response = await bus.request(subject, encodeMessage(catchupv1.CatchUpRequest, { after }), { timeoutMs });
  return catchupv1.CatchUpResponse.decode(response);
}
