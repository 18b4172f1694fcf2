import { valueAt } from '../run/json-path.ts';
import { aspects, type Comparison } from './comparison.ts';

const excerptLengthMax = 420;

/** The gravest difference of a case. */
interface Difference {
  /** The same for cases that probably have one cause. */
  readonly cause: string;
  readonly upstream: string;
  readonly ours: string;
}

/** The differing cases by cause, the gravest and then the most frequent first, each with one example. */
export function causesText(comparisons: readonly Comparison[]): string {
  const described = comparisons.map((comparison) => ({ ...comparison, ...differenceOf(comparison) }));
  const gravity = ({ differences: [aspect = 'code'] }: Pick<Comparison, 'differences'>) => aspects.indexOf(aspect);
  return [...Map.groupBy(described, ({ cause }) => cause).values()]
    .flatMap((group) => group.slice(0, 1).map((first) => ({ ...first, count: group.length })))
    .sort((a, b) => gravity(a) - gravity(b) || b.count - a.count)
    .map(
      ({ count, differences, name, upstream, ours }) =>
        `${count} × ${differences[0]}, as ${name.slice(0, 300)}\n  upstream ${upstream}\n  ours     ${ours}\n`,
    )
    .join('');
}

function differenceOf({ name, upstream, ours, differences: [aspect = 'code'] }: Comparison): Difference {
  if (!upstream || !ours)
    return {
      cause: name.split(': ')[0] ?? '',
      upstream: upstream ? 'ran' : 'did not run',
      ours: ours ? 'ran' : 'did not run',
    };
  if (aspect === 'warnings')
    return textDifference(aspect, String(upstream.warnings ?? ''), String(ours.warnings ?? ''));
  if (aspect === 'code') {
    const [left = '', right = ''] = [upstream, ours].map(
      ({ code, message = '' }) => `${code} ${message.replace(/^.*? is invalid: /, '')}`,
    );
    return textDifference(aspect, left, right);
  }
  if (upstream.message !== ours.message) return textDifference(aspect, upstream.message ?? '', ours.message ?? '');
  const path = firstDifference(upstream[aspect], ours[aspect]);
  const [left = '', right = ''] = [upstream, ours].map(
    (verdict) => JSON.stringify(valueAt(verdict[aspect], ...path)) ?? 'absent',
  );
  const place = path.filter((key) => !/^\d+$/.test(key)).slice(-2);
  const shown = (text: string) => `${path.join('.')} = ${text.slice(0, excerptLengthMax)}`;
  return {
    cause: [aspect, ...place, left === 'absent', right === 'absent'].join(),
    upstream: shown(left),
    ours: shown(right),
  };
}

function textDifference(aspect: string, upstream: string, ours: string): Difference {
  const start = Math.max(0, commonPrefixLength(upstream, ours) - 120);
  const shown = (text: string) =>
    `${start > 0 ? '…' : ''}${text.slice(start, start + excerptLengthMax)}`.replaceAll('\n', '\\n');
  const [left, right] = [wording(upstream), wording(ours)];
  const from = Math.max(0, commonPrefixLength(left, right) - 15);
  return {
    cause: [aspect, left.slice(from, from + 70), right.slice(from, from + 70)].join(),
    upstream: shown(upstream),
    ours: shown(ours),
  };
}

/** A message without its values, and with only the last name of each field path. */
function wording(message: string): string {
  return message
    .replace(/"(?:[^"\\]|\\.)*"/g, '""')
    .replace(/\b(?:[\w-]+(?:\[[^\]]*\])*\.)+/g, '')
    .replace(/(?<!^\d*)-?\d+/g, '0');
}

function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length += 1;
  return length;
}

function firstDifference(a: unknown, b: unknown): string[] {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return [];
  const key = [...Object.keys(a), ...Object.keys(b)].find(
    (name) => JSON.stringify(valueAt(a, name)) !== JSON.stringify(valueAt(b, name)),
  );
  return key === undefined ? [] : [key, ...firstDifference(valueAt(a, key), valueAt(b, key))];
}
