import type { Milliseconds } from './clock.ts';

const day: Milliseconds = 86_400_000;

/** When the clock last showed `14:05` or `14:05:30.250`. In UTC, as Orrery prints times. */
export function lastTimeOfDay(text: string, nowMs: Milliseconds): Milliseconds | undefined {
  const [, hours, minutes, seconds = '0'] = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d(?:\.\d+)?))?Z?$/.exec(text) ?? [];
  if (hours === undefined) return undefined;
  const sinceMidnight = Math.round(((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000);
  const today = Math.floor(nowMs / day) * day + sinceMidnight;
  return today <= nowMs ? today : today - day;
}
