import { parseTime } from '@orrery/runtime';
import type { CronSchedule } from './cron-schedule.ts';

const minute = 60_000;
const day = 24 * 60 * minute;
const searchYears = 5;
/** 1 January 1970 was a Thursday. */
const dayOfEpoch = 4;

interface LocalTime {
  readonly year: number;
  readonly month: number;
  readonly date: number;
  readonly hour: number;
  readonly minute: number;
  readonly weekday: number;
}

const formats = new Map<string, Intl.DateTimeFormat>();

/**
 * The first time after `after` at which the schedule is due, in the zone that its text names or else in `timeZone`. `undefined` where there is none within five
 * years: 31 February. A time that the clocks leave out is left out, and one that they repeat is due twice.
 */
export function nextCronTime(schedule: CronSchedule, after: number, timeZone = 'UTC'): number | undefined {
  if (schedule.kind === 'every') return Math.floor(after / 1000) * 1000 + schedule.interval;
  const zone = schedule.timeZone ?? timeZone;
  let time = Math.floor(after / minute) * minute + minute;
  const lastYear = localTime(time, zone).year + searchYears;
  for (let local = localTime(time, zone); local.year <= lastYear; local = localTime(time, zone)) {
    if (!schedule.months.has(local.month)) time = nextMidnight(time + Math.max(0, 27 - local.date) * day, zone);
    else if (!isDayOf(schedule, local)) time = nextMidnight(time, zone);
    else if (!schedule.hours.has(local.hour)) time += (60 - local.minute) * minute;
    else if (!schedule.minutes.has(local.minute)) time += minute;
    else return time;
  }
  return undefined;
}

function isDayOf(schedule: Extract<CronSchedule, { kind: 'times' }>, { date, weekday }: LocalTime): boolean {
  const [isDay, isWeekday] = [schedule.days.has(date), schedule.weekdays.has(weekday)];
  return schedule.needsBothDays ? isDay && isWeekday : isDay || isWeekday;
}

/** The beginning of the next day, which may be 23 or 25 hours after this one's. Never later than that, at most earlier. */
function nextMidnight(time: number, zone: string): number {
  const { hour, minute: past } = localTime(time, zone);
  const next = time + day - (hour * 60 + past) * minute;
  const local = localTime(next, zone);
  const isTooFar = local.hour < 12 && local.hour * 60 + local.minute > 0;
  const midnight = next - (local.hour * 60 + local.minute) * minute;
  return isTooFar && localTime(midnight, zone).date === local.date ? midnight : next;
}

function localTime(time: number, zone: string): LocalTime {
  const text = formatOf(zone).format(time);
  const [year = 0, month = 0, date = 0, hour = 0, past = 0] = (text.match(/\d+/g) ?? []).map(Number);
  const days = (parseTime(`${text.slice(0, 10)}T00:00:00Z`) ?? 0) / day;
  return { year, month, date, hour, minute: past, weekday: (days + dayOfEpoch) % 7 };
}

function formatOf(timeZone: string): Intl.DateTimeFormat {
  const known = formats.get(timeZone);
  if (known !== undefined) return known;
  // Swedish writes 2026-03-29 02:30.
  const format = new Intl.DateTimeFormat('sv-SE', {
    timeZone,
    dateStyle: 'short',
    timeStyle: 'short',
    calendar: 'gregory',
  });
  formats.set(timeZone, format);
  return format;
}
