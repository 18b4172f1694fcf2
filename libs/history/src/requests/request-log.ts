import { isRecord } from '@orrery/api/objects';
import type { RequestLog } from '../history.ts';

/** The valid ones in parsed JSON. */
export function requestLogsOf(value: unknown): RequestLog[] {
  return [value].flat().filter(isRequestLog);
}

function isRequestLog(value: unknown): value is RequestLog {
  if (!has(value, ['instance'], ['first', 'last'])) return false;
  const { rejections, watches = [], webhookCalls = [] } = value;
  const place = ['group', 'resource', 'namespace'];
  const texts = [...place, 'name', 'user', 'userAgent', 'verb', 'subresource', 'stage', 'message'];
  return (
    Array.isArray(rejections) &&
    rejections.every((one) => has(one, texts, ['first', 'last']) && Number.isSafeInteger(one.count)) &&
    Array.isArray(watches) &&
    watches.every((one) => has(one, place, ['first'])) &&
    Array.isArray(webhookCalls) &&
    webhookCalls.every(
      (one) => has(one, ['resource', 'name', 'webhook'], ['first', 'last']) && Array.isArray(one.requested),
    )
  );
}

function has(value: unknown, texts: readonly string[], moments: readonly string[]): value is Record<string, unknown> {
  const isMoment = (one: unknown) => isRecord(one) && [one.revision, one.timeMs].every(Number.isSafeInteger);
  return (
    isRecord(value) &&
    texts.every((key) => typeof value[key] === 'string') &&
    moments.every((key) => isMoment(value[key]))
  );
}
