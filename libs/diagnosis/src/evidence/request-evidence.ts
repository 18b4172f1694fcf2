import type { Moment, RejectedRequest, RequestLog, WatchPeriod, WebhookCalls } from '@orrery/history';
import type { Observations } from '../view/observations.ts';

/** As long as an Event is kept. */
const rejectionAgeMaxMs = 3_600_000;
/** The longest backoff of client-go's reflector. */
const rewatchMs = 60_000;

/** What the logs say about a moment. An infinite revision is the time at which they were fetched. */
export function requestEvidence(logs: readonly RequestLog[], now: Moment, replacedAt: number): Observations {
  const begun = logs.filter(({ first }) => first.revision <= now.revision);
  if (begun.length === 0) return {};
  const rejections = begun
    .flatMap((log) => log.rejections.flatMap((rejection) => rejectionAt(rejection, now) ?? []))
    .filter(({ last }) => last.revision >= replacedAt && now.timeMs - last.timeMs <= rejectionAgeMaxMs)
    .sort((one, other) => one.last.revision - other.last.revision);
  return { rejections, watches: watchesAt(begun, now), webhookFailures: webhookFailuresAt(begun, now, replacedAt) };
}

function webhookFailuresAt(logs: readonly RequestLog[], now: Moment, replacedAt: number): WebhookCalls[] {
  const periods = logs
    .flatMap(({ webhookCalls = [] }) => webhookCalls)
    .filter(({ first, last }) => first.revision <= now.revision && last.revision >= replacedAt)
    .sort(({ last: one }, { last: other }) => one.revision - other.revision || one.timeMs - other.timeMs)
    .map((calls) => (calls.last.revision > now.revision ? { ...calls, last: now } : calls));
  return [...Map.groupBy(periods, ({ resource, name, webhook }) => `${resource}/${name}/${webhook}`).values()].flatMap(
    (ofWebhook) => {
      // Each API server has seen only its own share of the requests.
      const failures = ofWebhook.slice(ofWebhook.findLastIndex(({ error }) => error === undefined) + 1);
      const [oldest, newest] = [failures[0], failures.at(-1)];
      const requested = [...new Set(failures.flatMap((calls) => calls.requested))].sort();
      return oldest && newest ? { ...newest, first: oldest.first, requested } : [];
    },
  );
}

function rejectionAt(rejection: RejectedRequest, { revision }: Moment): RejectedRequest | undefined {
  const { first, last, discarded } = rejection;
  if (first.revision > revision || (discarded && discarded.revision <= revision)) return undefined;
  // The moments between the first and the last are not kept.
  return last.revision <= revision ? rejection : { ...rejection, last: first, count: 1 };
}

function watchesAt(logs: readonly RequestLog[], now: Moment): WatchPeriod[] | undefined {
  const isRunning = ({ last }: RequestLog) => last.revision >= now.revision || !Number.isFinite(now.revision);
  const lasts = (end: Moment) => end.revision > now.revision || Math.abs(now.timeMs - end.timeMs) < rewatchMs;
  const running = logs.filter(isRunning);
  if (running.length === 0 || running.some(({ watches }) => !watches)) return undefined;
  return logs.flatMap((log) =>
    (log.watches ?? []).filter(({ first, last, isPresumed }) => {
      // A consumer of the registry log does not notice that an API server restarts.
      const end = last ?? (isRunning(log) || isPresumed ? undefined : log.last);
      return first.revision <= now.revision && (!end || lasts(end));
    }),
  );
}
