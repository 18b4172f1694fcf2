import { expect, it } from '@jest/globals';
import { parseCronSchedule } from './cron-schedule.ts';
import { nextCronTime } from './next-cron-time.ts';

const next = (schedule: string, after: string, zone?: string) => {
  const time = nextCronTime(parseCronSchedule(schedule), Date.parse(after), zone);
  return time === undefined ? undefined : new Date(time).toISOString().replace(':00.000Z', 'Z');
};

it.each([
  ['* * * * *', '2026-01-01T00:00:00Z', '2026-01-01T00:01Z'],
  ['* * * * *', '2026-01-01T00:00:59Z', '2026-01-01T00:01Z'],
  ['*/15 * * * *', '2026-01-01T00:50:00Z', '2026-01-01T01:00Z'],
  ['5/20 * * * *', '2026-01-01T00:26:00Z', '2026-01-01T00:45Z'],
  ['30 6-16/4 * * 1-5', '2026-01-02T14:30:00Z', '2026-01-05T06:30Z'],
  ['0 0 29 2 *', '2026-01-01T00:00:00Z', '2028-02-29T00:00Z'],
  ['0 0 31 2 *', '2026-01-01T00:00:00Z', undefined],
  ['0 12 13 * fri', '2026-01-01T12:00:00Z', '2026-01-02T12:00Z'],
  ['0 12 13 * *', '2026-01-01T12:00:00Z', '2026-01-13T12:00Z'],
  ['@yearly', '2026-01-01T00:00:00Z', '2027-01-01T00:00Z'],
  ['@weekly', '2026-01-01T00:00:00Z', '2026-01-04T00:00Z'],
  ['@every 1h30m', '2026-01-01T00:10:00Z', '2026-01-01T01:40Z'],
  ['TZ=Asia/Kolkata 0 9 * * *', '2026-01-01T00:00:00Z', '2026-01-01T03:30Z'],
])('%s after %s', (schedule, after, expected) => {
  expect(next(schedule, after)).toBe(expected);
});

it.each([
  ['a day with 23 hours', '0 0 * * *', '2026-03-28T23:30:00Z', 'Europe/Berlin', '2026-03-29T22:00Z'],
  ['a day with 25 hours', '0 0 * * *', '2026-10-24T22:30:00Z', 'Europe/Berlin', '2026-10-25T23:00Z'],
  ['a time that is left out', '30 2 * * *', '2026-03-28T12:00:00Z', 'Europe/Berlin', '2026-03-30T00:30Z'],
  ['a time that comes twice', '30 2 * * *', '2026-10-25T00:30:00Z', 'Europe/Berlin', '2026-10-25T01:30Z'],
  ['a midnight that is left out', '0 1 * * *', '2026-09-05T12:00:00Z', 'America/Santiago', '2026-09-06T04:00Z'],
  ['a zone half an hour off', '0 * * * *', '2026-01-01T00:10:00Z', 'Asia/Kolkata', '2026-01-01T00:30Z'],
])('%s', (_, schedule, after, zone, expected) => {
  expect(next(schedule, after, zone)).toBe(expected);
});

it.each([
  ['many terms', `${'11s'.repeat(60)}x`, 'unknown unit "sx"'],
  ['many digits', '1'.repeat(500_000), 'missing unit'],
])('rejects a malformed interval with %s without backtracking', (_, interval, problem) => {
  expect(() => parseCronSchedule(`@every ${interval}`)).toThrow(problem);
});

it.each([
  ['PST', '2026-01-01T08:00Z'],
  ['europe/berlin', '2026-01-01T23:00Z'],
])('keeps the schedule of a stored CronJob in %s, which validation rejects', (zone, due) => {
  expect(next('0 0 * * *', '2026-01-01T00:00:00Z', zone)).toBe(due);
});
