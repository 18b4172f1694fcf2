import { type ConsumerReport, isFailing } from '@orrery/bus';

/** One consumer before the faults, when the probes held again, and now. */
interface Readings {
  readonly initial: ConsumerReport | undefined;
  readonly recovered: ConsumerReport;
  readonly now: ConsumerReport;
}

/** Why a consumer has not shown that it works. `undefined` once it has handled an event, or has nothing to do but wait for retries. */
export function consumerStall({ initial, recovered, now }: Readings): string | undefined {
  const { service, stream, state, backlog, unacknowledged, handler, isSaturated } = now;
  if (state === 'abandoned' || handled(now) > handled(recovered)) return undefined;
  const stall = `${service} has handled no event of ${stream} since the faults, with a backlog of ${backlog}`;
  if (isSaturated) return `${stall}: its handler is hung or slow, and has been on ${handler}`;
  if (isFailing(now) && unhandled(now) > (initial ? unhandled(initial) : 0)) return `${stall}: its handler fails`;
  // A service that does not report its handlers may have stopped consuming this stream on purpose.
  const isConsuming = state === 'down' || isSaturated !== undefined || unacknowledged > 0;
  return isConsuming && backlog > unacknowledged ? stall : undefined;
}

function unhandled({ unacknowledged, deadLetters }: ConsumerReport): number {
  return unacknowledged + deadLetters;
}

function handled(report: ConsumerReport): number {
  return report.delivered - unhandled(report);
}
