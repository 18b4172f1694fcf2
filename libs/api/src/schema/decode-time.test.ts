import { expect, it } from '@jest/globals';
import { decodeTime } from './decode-time.ts';

it.each([
  ['seconds', 'T23:59:59Z', false],
  ['microseconds', 'T23:59:59.000001Z', true],
])('a canonical time in %s is accepted on exactly the days of the calendar', (_, rest, micro) => {
  const twoDigits = (number: number) => String(number).padStart(2, '0');
  for (const year of [2023, 2024, 2100])
    for (let month = 1; month <= 12; month++)
      for (let day = 0; day <= 32; day++) {
        const text = `${year}-${twoDigits(month)}-${twoDigits(day)}${rest}`;
        const exists = new Date(Date.UTC(year, month - 1, day)).getUTCDate() === day;
        expect([text, decodeTime(text, micro) === text]).toEqual([text, exists]);
      }
});
