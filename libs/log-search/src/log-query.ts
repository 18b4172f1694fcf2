import { logsv1 } from '@orrery/proto';
import {
  formatMicroTime,
  formatTime,
  lastTimeOfDay,
  type Milliseconds,
  parseDurationWithDays,
  parseTime,
} from '@orrery/runtime';

/** Of one search. */
export const logLinesMax = 10_000;
const defaultLimit = 1_000;

/** A line must match all that is given. */
export interface LogQuery {
  /** Part of the message, in any case. */
  readonly text?: string | undefined;
  /** A regular expression in RE2 syntax. */
  readonly regex?: string | undefined;
  /** Default: both, or the one that the other fields imply. */
  readonly origin?: 'pods' | 'services' | undefined;
  /** Only pods in this namespace. */
  readonly namespace?: string | undefined;
  /** `app=web,tier!=db`, on the labels that the pod had when it logged. */
  readonly labelSelector?: string | undefined;
  /** A pod's name, or its start up to a hyphen: `web` matches `web-7d4b9-x2x5q`. */
  readonly pod?: string | undefined;
  /** Only containers of this name. */
  readonly container?: string | undefined;
  /** One of Orrery's services, or an instance: `kubelet`, `kubelet-node-1`. */
  readonly service?: string | undefined;
  /** Only pods on this node. */
  readonly node?: string | undefined;
  /** A duration ago (`10m`), a time of day in UTC (`14:05`) or an RFC 3339 time; inclusive. */
  readonly since?: string | undefined;
  /** The end of the time range, written as `since` is. */
  readonly until?: string | undefined;
  /** The newest so many matches. Default 1,000; at most 10,000. */
  readonly limit?: number | undefined;
}

/** The message is for the query's author. */
export class LogQueryError extends Error {
  override readonly name = 'LogQueryError';
}

const { ORIGIN_UNSPECIFIED, ORIGIN_PODS, ORIGIN_SERVICES } = logsv1.Query_Origin;

/** Durations count back from `nowMs`. Throws `LogQueryError`. */
export function requestOf(query: LogQuery, nowMs: Milliseconds): logsv1.Query {
  const { limit = defaultLimit, origin, namespace, labelSelector, pod, container, service } = query;
  if (!Number.isInteger(limit) || limit < 0 || limit > logLinesMax)
    throw new LogQueryError(`a search returns 0 to ${logLinesMax} lines, not ${limit}`);
  if (origin !== undefined && origin !== 'pods' && origin !== 'services')
    throw new LogQueryError(`the origin is "pods" or "services", not ${JSON.stringify(origin)}`);
  const ofPods = origin === 'pods' || Boolean(namespace || labelSelector || pod || container);
  const ofServices = origin === 'services' || Boolean(service);
  if (ofPods && ofServices)
    throw new LogQueryError("Orrery's services have no namespace, labels, pod or container: search them or pods");
  const since = query.since ? boundOf(query.since, nowMs, '0') : '';
  // An end at 12:00:04 includes that whole second.
  const until = query.until ? boundOf(query.until, nowMs, '9') : '';
  if (since && until && since > until) throw new LogQueryError('the time range ends before it starts');
  const chosen = ofPods ? ORIGIN_PODS : ofServices ? ORIGIN_SERVICES : ORIGIN_UNSPECIFIED;
  return logsv1.Query.fromPartial({ ...query, origin: chosen, since, until, limit });
}

function boundOf(text: string, nowMs: Milliseconds, filler: string): string {
  const ago = /^[\d.]/.test(text) ? parseDurationWithDays(text) : undefined;
  const at = ago === undefined ? lastTimeOfDay(text, nowMs) : Math.max(0, nowMs - ago);
  // A time of day in whole seconds includes its second, as the same time in RFC 3339 does.
  const format = ago === undefined && !text.includes('.') ? formatTime : formatMicroTime;
  const time = sortableTime(at === undefined ? text : format(at), filler);
  if (time !== undefined) return time;
  const forms = 'a duration ago (10m), a time of day in UTC (14:05) or an RFC 3339 time (2026-01-01T12:00:00Z)';
  throw new LogQueryError(`${JSON.stringify(text)} is not a point in time: use ${forms}`);
}

const rfc3339 = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/;

/** An RFC 3339 time in UTC with nine decimals, so that texts compare as times do; `undefined` for any other text. `filler` is each missing decimal. */
export function sortableTime(text: string, filler = '0'): string | undefined {
  const [, seconds, fraction = '', zone] = rfc3339.exec(text) ?? [];
  const at = seconds === undefined ? undefined : parseTime(seconds + zone);
  return at === undefined ? undefined : `${formatMicroTime(at).slice(0, 20)}${fraction.padEnd(9, filler)}Z`;
}
