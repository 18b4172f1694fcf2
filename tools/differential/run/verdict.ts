import { type ApiResponse, isRawJson } from './api-connection.ts';
import { isRecord, valueAt } from './json-path.ts';

/** What is compared of a response, without the values that differ between two runs of one server. */
export interface Verdict {
  readonly code: number;
  readonly reason?: unknown;
  /** The field paths of an error's causes, sorted. */
  readonly fields?: readonly string[];
  readonly warnings?: readonly string[];
  /** The body of a success, without `managedFields`. */
  readonly object?: unknown;
  readonly managedFields?: readonly unknown[];
  /** An error's `details`, with its causes as a set: upstream validates metadata several times, and repeats them. */
  readonly details?: unknown;
  readonly message?: string;
}

const uids = /[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}/g;
const timestamps = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g;
const goPointers = /0xc[0-9a-f]{9}/g;
const loopbackPorts = /127\.0\.0\.1:\d{5}/g;
const credentialIds = /X509SHA256=[0-9a-f]{64}/g;
/** Upstream names the type of CEL's `self` after the time. */
const selfTypes = /selfType\d+/g;
const recentMs = 3_600_000;

export function verdictOf({ code, headers, text, body }: ApiResponse): Verdict {
  const warnings = headers.warning?.map(stableText).sort();
  if (code >= 200 && code < 400) {
    const managedFields: unknown[] = [];
    const object = stable(body ?? text, managedFields);
    return { code, warnings, object, ...(managedFields.length > 0 && { managedFields }) };
  }
  if (!isRecord(body) || body.kind !== 'Status') return { code, warnings, message: stableText(text) };
  const details = stable(body.details, []);
  const causes = distinct(valueAt(details, 'causes'));
  if (isRecord(details) && causes.length > 0) details.causes = causes;
  const fields = causes.flatMap((cause) => valueAt(cause, 'field') ?? []).map(String);
  const message = stableText(String(body.message ?? ''));
  return {
    code,
    reason: body.reason,
    ...(fields.length > 0 && { fields: [...new Set(fields)].sort() }),
    warnings,
    details,
    message,
  };
}

/** A copy with sorted keys. Each object's `managedFields` is moved to the given list. */
function stable(value: unknown, managedFields: unknown[], key = ''): unknown {
  if (typeof value === 'string')
    return key === 'resourceVersion' && /^[1-9]\d*$/.test(value) ? '<revision>' : stableText(value);
  if (Array.isArray(value)) return value.map((item) => stable(item, managedFields));
  if (!isRecord(value)) return isRawJson(value) ? `<integer ${value.rawJSON}>` : value;
  const entries: [string, unknown][] = [];
  for (const name of Object.keys(value).sort()) {
    const inner = stable(value[name], managedFields, name);
    // Upstream orders the entries by their time, in seconds.
    if (key === 'metadata' && name === 'managedFields' && Array.isArray(inner))
      managedFields.push(inner.sort(byManager));
    else entries.push([stableText(name), inner]);
  }
  return Object.fromEntries(entries);
}

function stableText(text: string): string {
  if (text.length < 12) return text;
  return text
    .replace(uids, '<uid>')
    .replace(timestamps, (time) => (Math.abs(Date.parse(time) - Date.now()) < recentMs ? '<now>' : time))
    .replace(selfTypes, 'selfType')
    .replace(goPointers, '<pointer>')
    .replace(credentialIds, '<credential>')
    .replace(loopbackPorts, '127.0.0.1:<port>');
}

function distinct(items: unknown): unknown[] {
  return Array.isArray(items)
    ? [...new Map(items.map((item) => [JSON.stringify(item), item])).values()].sort(byJson)
    : [];
}

function byManager(a: unknown, b: unknown): number {
  const identity = (entry: unknown) =>
    ['manager', 'operation', 'subresource', 'apiVersion'].map((name) => valueAt(entry, name));
  return byJson(identity(a), identity(b));
}

function byJson(a: unknown, b: unknown): number {
  const [left, right] = [JSON.stringify(a), JSON.stringify(b)];
  return Number(left > right) - Number(left < right);
}
