import { formatTime, parseTime } from '@orrery/runtime';

/** A value in canonical form, or the error of upstream's decoder. */
export type Decoded<T> = T | { readonly error: string };

interface Part {
  /** In Go's reference time, by which its errors name the part. */
  readonly layout: string;
  readonly pattern: RegExp;
  readonly range?: readonly [name: string, min: number, max: number];
}

const literal = (layout: string): Part => ({ layout, pattern: new RegExp(`^${layout}`) });
const dateAndTime: readonly Part[] = [
  { layout: '2006', pattern: /^\d{4}/ },
  literal('-'),
  { layout: '01', pattern: /^\d\d/, range: ['month', 1, 12] },
  literal('-'),
  { layout: '02', pattern: /^\d\d/ },
  literal('T'),
  { layout: '15', pattern: /^\d\d?/, range: ['hour', 0, 23] },
  literal(':'),
  { layout: '04', pattern: /^\d\d/, range: ['minute', 0, 59] },
  literal(':'),
  { layout: '05', pattern: /^\d\d/, range: ['second', 0, 59] },
];
const zonePart: Part = { layout: 'Z07:00', pattern: /^(?:Z|[+-]\d\d:\d\d)/ };
const timeParts: readonly Part[] = [...dateAndTime, { layout: '', pattern: /^(?:[.,]\d+)?/ }, zonePart];
const microTimeParts: readonly Part[] = [...dateAndTime, { layout: '.000000', pattern: /^[.,]\d{6}/ }, zonePart];

/** Most times come in canonical form. Only 29 February is left to the calendar. */
const monthAndDay = /(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])|(?:0[13-9]|1[0-2])-(?:29|30)|(?:0[13578]|1[02])-31/.source;
const canonicalSeconds = String.raw`^[12]\d{3}-(?:${monthAndDay})T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d`;
const utcSeconds = new RegExp(`${canonicalSeconds}Z$`);
const utcMicroseconds = new RegExp(String.raw`${canonicalSeconds}\.\d{6}Z$`);
export const zeroTime = /^0001-01-01T00:00:00(?:\.0+)?Z$/;

/** In UTC, with six digits of a second or none. Go's zero time is `null`. */
export function decodeTime(text: string, micro: boolean): Decoded<string | null> {
  if ((micro ? utcMicroseconds : utcSeconds).test(text)) return text;
  const failure = (detail: string) => ({ error: `parsing time ${JSON.stringify(text)}${detail}` });
  const read = readParts(text, micro ? microTimeParts : timeParts);
  if (typeof read === 'string') return failure(read);
  const [hour = 0, , minute = 0, , second = 0] = read.slice(6).map(Number);
  const [fraction = '', zone = ''] = read.slice(-2);
  const [zoneHours, zoneMinutes] = [Number(zone.slice(1, 3)), Number(zone.slice(4))];
  if (zoneHours > 24 || zoneMinutes > 60)
    return failure(`: time zone offset ${zoneMinutes > 60 ? 'minute' : 'hour'} out of range`);
  const day = `${text.slice(0, 10)}T00:00:00Z`;
  const midnight = parseTime(day);
  if (midnight === undefined || formatTime(midnight) !== day) return failure(': day out of range');
  const offsetMinutes = (zone.startsWith('-') ? -1 : 1) * (zoneHours * 60 + zoneMinutes);
  const seconds = formatTime(midnight + ((hour * 60 + minute - offsetMinutes) * 60 + second) * 1000);
  const canonical = micro ? `${seconds.slice(0, -1)}.${fraction.slice(1)}Z` : seconds;
  return zeroTime.test(canonical) ? null : canonical;
}

/** The text of each part, or the end of the error. */
function readParts(text: string, parts: readonly Part[]): string[] | string {
  const read: string[] = [];
  let rest = text;
  for (const { layout, pattern, range } of parts) {
    const found = pattern.exec(rest)?.[0];
    if (found === undefined)
      return ` as "${parts.map((part) => part.layout).join('')}": cannot parse ${JSON.stringify(rest)} as "${layout}"`;
    if (range && (Number(found) < range[1] || Number(found) > range[2])) return `: ${range[0]} out of range`;
    read.push(found);
    rest = rest.slice(found.length);
  }
  return rest === '' ? read : `: extra text: ${JSON.stringify(rest)}`;
}
