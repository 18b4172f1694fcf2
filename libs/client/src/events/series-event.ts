import { formatMicroTime, type Milliseconds } from '@orrery/runtime';
import type { EventWrite } from './event-correlator.ts';

/** What a client of `events.k8s.io` says about itself. */
export interface SeriesReporter {
  readonly instance: string;
  actionOf(reason: string): string;
}

const messageLengthMax = 1024;

/** The write as such a client makes it: with `eventTime`, `action` and `series`, and without `source`, `count` and timestamps. */
export function asSeriesWrite(write: EventWrite, reporter: SeriesReporter, now: Milliseconds): EventWrite {
  const { source: _, firstTimestamp: __, lastTimestamp: ___, count = 1, ...common } = write.event;
  const time = formatMicroTime(now);
  const body = {
    message: common.message?.slice(0, messageLengthMax),
    ...(count > 1 && { series: { count, lastObservedTime: time } }),
  };
  const action = reporter.actionOf(common.reason ?? '');
  const event = { ...common, ...body, eventTime: time, action, reportingInstance: reporter.instance };
  return write.write === 'create' ? { ...write, event } : { ...write, event, body };
}
