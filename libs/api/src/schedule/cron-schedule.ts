import { durationProblem } from '@orrery/runtime';
import { isKnownTimeZone } from './iana-time-zones.ts';

/** A text that is no schedule. The message is that of upstream's cron library. */
export class CronScheduleError extends Error {
  override readonly name = 'CronScheduleError';
}

/** When a CronJob is due: at certain minutes, or each so many milliseconds. */
export type CronSchedule = {
  /** IANA name, where the text itself says one. */
  readonly timeZone?: string;
} & (
  | { readonly kind: 'every'; readonly interval: number }
  | {
      readonly kind: 'times';
      readonly minutes: ReadonlySet<number>;
      readonly hours: ReadonlySet<number>;
      readonly days: ReadonlySet<number>;
      /** 1 is January. */
      readonly months: ReadonlySet<number>;
      /** 0 is Sunday. */
      readonly weekdays: ReadonlySet<number>;
      /** Day of the month and day of the week must both match; where both are restricted, one of them is enough. */
      readonly needsBothDays: boolean;
    }
);

interface Bounds {
  readonly min: number;
  readonly max: number;
  readonly names: readonly string[];
}

const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const days = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
const fieldBounds: readonly Bounds[] = [
  { min: 0, max: 59, names: [] },
  { min: 0, max: 23, names: [] },
  { min: 1, max: 31, names: [] },
  { min: 1, max: 12, names: months },
  { min: 0, max: 6, names: days },
];
const descriptors: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};
const everyPrefix = '@every ';
const duration = /^[+-]?(0|((\d+(?:\.\d*)?|\.\d+)(ns|us|µs|μs|ms|s|m|h))+)$/;
const unitMilliseconds: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Reads minute, hour, day of the month, month and day of the week, or a descriptor like `@daily`. Throws `CronScheduleError`. */
export function parseCronSchedule(text: string): CronSchedule {
  const { schedule, timeZone } = splitTimeZone(text);
  const zone = timeZone === undefined ? {} : { timeZone };
  if (schedule.startsWith(everyPrefix)) return { ...zone, kind: 'every', interval: parseEvery(schedule) };
  if (!schedule.startsWith('@')) return { ...zone, ...parseFields(schedule) };
  const fields = descriptors[schedule];
  if (fields === undefined) throw new CronScheduleError(`unrecognized descriptor: ${schedule}`);
  return { ...zone, ...parseFields(fields) };
}

function splitTimeZone(text: string): { schedule: string; timeZone?: string } {
  const match = /^(?:CRON_)?TZ=(\S*)\s+(.*)$/s.exec(text);
  if (!match) return { schedule: text };
  const [, zone = '', rest = ''] = match;
  if (!isKnownTimeZone(zone)) {
    throw new CronScheduleError(`provided bad location ${zone}: unknown time zone ${zone}`);
  }
  return { schedule: rest.trim(), timeZone: zone };
}

function parseFields(schedule: string): Extract<CronSchedule, { kind: 'times' }> {
  const fields = schedule.split(/\s+/).filter((field) => field !== '');
  if (fields.length !== fieldBounds.length) {
    throw new CronScheduleError(
      `expected exactly ${fieldBounds.length} fields, found ${fields.length}: [${fields.join(' ')}]`,
    );
  }
  const [minutes, hours, days, months, weekdays] = fieldBounds.map((bounds, i) => parseField(fields[i] ?? '', bounds));
  const valuesOf = (field: Field | undefined) => field?.values ?? new Set<number>();
  return {
    kind: 'times',
    minutes: valuesOf(minutes),
    hours: valuesOf(hours),
    days: valuesOf(days),
    months: valuesOf(months),
    weekdays: valuesOf(weekdays),
    needsBothDays: days?.isStar === true || weekdays?.isStar === true,
  };
}

interface Field {
  readonly values: ReadonlySet<number>;
  /** Says `*`, so that it restricts nothing. */
  readonly isStar: boolean;
}

function parseField(text: string, bounds: Bounds): Field {
  const ranges = text
    .split(',')
    .filter((part) => part !== '')
    .map((range) => parseRange(range, bounds));
  return { values: new Set(ranges.flatMap(({ values }) => [...values])), isStar: ranges.some(({ isStar }) => isStar) };
}

function parseEvery(text: string): number {
  const every = text.slice(everyPrefix.length);
  if (!duration.test(every)) {
    throw new CronScheduleError(`failed to parse duration ${text}: ${durationProblem(every)}`);
  }
  let total = 0;
  for (const [, amount, unit = ''] of every.matchAll(/(\d+(?:\.\d*)?|\.\d+)([a-zµμ]+)/g)) {
    total += Number(amount) * (unitMilliseconds[unit] ?? 0);
  }
  // Whole seconds, and at least one.
  return every.startsWith('-') ? 1000 : Math.max(1000, Math.floor(total / 1000) * 1000);
}

function parseRange(range: string, bounds: Bounds): Field {
  const [span = '', stepText, ...more] = range.split('/');
  const limits = span.split('-');
  const { start, end } = limitsOf(limits, range, bounds);
  if (more.length > 0) throw new CronScheduleError(`too many slashes: ${range}`);
  const step = stepText === undefined ? 1 : parseNumber(stepText);
  const last = stepText !== undefined && limits.length === 1 ? bounds.max : end;
  if (start < bounds.min) {
    throw new CronScheduleError(`beginning of range (${start}) below minimum (${bounds.min}): ${range}`);
  }
  if (last > bounds.max) {
    throw new CronScheduleError(`end of range (${last}) above maximum (${bounds.max}): ${range}`);
  }
  if (start > last) {
    throw new CronScheduleError(`beginning of range (${start}) beyond end of range (${last}): ${range}`);
  }
  if (step === 0) throw new CronScheduleError(`step of range should be a positive number: ${range}`);
  const values = new Set<number>();
  for (let value = start; value <= last; value += step) values.add(value);
  return { values, isStar: /^[*?]/.test(span) && step === 1 };
}

function limitsOf([low = '', high, ...more]: readonly string[], range: string, bounds: Bounds) {
  if (low === '*' || low === '?') return { start: bounds.min, end: bounds.max };
  const start = parseNumberOrName(low, bounds);
  if (more.length > 0) throw new CronScheduleError(`too many hyphens: ${range}`);
  return { start, end: high === undefined ? start : parseNumberOrName(high, bounds) };
}

function parseNumberOrName(text: string, { names, min }: Bounds): number {
  const index = names.indexOf(text.toLowerCase());
  return index >= 0 ? index + min : parseNumber(text);
}

function parseNumber(text: string): number {
  if (!/^[+-]?\d+$/.test(text)) {
    const shown = JSON.stringify(text);
    throw new CronScheduleError(`failed to parse int from ${text}: strconv.Atoi: parsing ${shown}: invalid syntax`);
  }
  const number = Number(text);
  if (number < 0) throw new CronScheduleError(`negative number (${number}) not allowed: ${text}`);
  return number;
}
