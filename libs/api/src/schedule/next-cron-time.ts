import type { CronSchedule } from './cron-schedule.ts';
import { ianaTimeZoneOf } from './iana-time-zones.ts';

const minute = 60_000;
const day = 24 * 60 * minute;
const searchYears = 5;

/**
 * The first time after `after` at which the schedule is due, in the zone that its text names or else in `timeZone`. `undefined` where there is none within five
 * years: 31 February. A time that the clocks leave out is left out, and one that they repeat is due twice.
 */
export function nextCronTime(schedule: CronSchedule, after: number, timeZone = 'UTC'): number | undefined {
  if (schedule.kind === 'every') return Math.floor(after / 1000) * 1000 + schedule.interval;
  const name = schedule.timeZone ?? timeZone;
  const zone = ianaTimeZoneOf(name) ?? name;
  let time = Math.floor(after / minute) * minute + minute;
  const lastYear = localTime(time, zone).year + searchYears;
  for (let local = localTime(time, zone); local.year <= lastYear; local = localTime(time, zone)) {
    if (!schedule.months.has(local.month)) time = nextMidnight(time + Math.max(0, 27 - local.day) * day, zone);
    else if (!isDayOf(schedule, local)) time = nextMidnight(time, zone);
    else if (!schedule.hours.has(local.hour)) time += (60 - local.minute) * minute;
    else if (!schedule.minutes.has(local.minute)) time += minute;
    else return time;
  }
  return undefined;
}

function isDayOf(schedule: Extract<CronSchedule, { kind: 'times' }>, local: Temporal.PlainDateTime): boolean {
  const [isDay, isWeekday] = [schedule.days.has(local.day), schedule.weekdays.has(local.dayOfWeek % 7)];
  return schedule.needsBothDays ? isDay && isWeekday : isDay || isWeekday;
}

/** The beginning of the next day, which may be 23 or 25 hours after this one's. Never later than that, at most earlier. */
function nextMidnight(time: number, zone: string): number {
  const { hour, minute: past } = localTime(time, zone);
  const next = time + day - (hour * 60 + past) * minute;
  const local = localTime(next, zone);
  const isTooFar = local.hour < 12 && local.hour * 60 + local.minute > 0;
  const midnight = next - (local.hour * 60 + local.minute) * minute;
  return isTooFar && localTime(midnight, zone).day === local.day ? midnight : next;
}

function localTime(time: number, zone: string): Temporal.PlainDateTime {
  return Temporal.Instant.fromEpochMilliseconds(time).toZonedDateTimeISO(zone).toPlainDateTime();
}
