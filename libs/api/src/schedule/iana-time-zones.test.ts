import { expect, it } from '@jest/globals';
import { isIanaTimeZone } from './iana-time-zones.ts';

it.each([
  'UTC',
  'US/Eastern',
  'CET',
  'EST5EDT',
  'Europe/Kyiv',
  'Europe/Kiev',
  'Asia/Kolkata',
  'Etc/GMT+5',
  'America/Argentina/Salta',
])('%s is an IANA time zone', (name) => expect(isIanaTimeZone(name)).toBe(true));

it.each([
  'BST',
  'IST',
  'CST',
  'PST',
  'europe/london',
  'utc',
  'SystemV/EST5',
  'US/Pacific-New',
  'Europe/',
  '+01:00',
  '',
])('"%s" is none', (name) => expect(isIanaTimeZone(name)).toBe(false));
