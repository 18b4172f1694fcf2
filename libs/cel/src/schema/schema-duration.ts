import { parseDurationNanos } from '@orrery/runtime';

const lengthMax = 256;
const int64Max = 2n ** 63n - 1n;
const second = 1_000_000_000n;
const units: readonly (readonly [RegExp, bigint])[] = [
  [/^(ns$|nano)/i, 1n],
  [/^([uµ]s$|micro)/i, 1000n],
  [/^(ms$|milli)/i, 1_000_000n],
  [/^(s$|sec)/i, second],
  [/^(m$|min)/i, 60n * second],
  [/^(hr?$|hour)/i, 3600n * second],
  [/^(d$|day)/i, 86_400n * second],
  [/^(wk?$|week)/i, 604_800n * second],
];

/** Nanoseconds of a string with `format: duration`: Go's syntax, or any text in which a number has a known unit (`5 minutes`, `PT5M`). */
export function schemaDurationNanos(text: string): bigint | undefined {
  if (text.length > lengthMax) return undefined;
  const exact = parseDurationNanos(text);
  if (exact !== undefined && BigInt.asIntN(64, exact) === exact) return exact;
  let total: bigint | undefined;
  for (const [, digits = '', word = ''] of text.matchAll(/(\d+)[ \t\n\f\r]*([A-Za-zµ]+)/g)) {
    if (BigInt(digits) > int64Max) return undefined;
    const [, nanos] = units.find(([name]) => name.test(word)) ?? [];
    if (nanos !== undefined) total = BigInt.asIntN(64, (total ?? 0n) + BigInt(digits) * nanos);
  }
  return total;
}
