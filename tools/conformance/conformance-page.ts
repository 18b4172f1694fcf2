import { join } from 'node:path';
import type { Verdict, Verdicts } from './upstream-verdicts.ts';

export const verdictsPath = join(import.meta.dirname, 'upstream-verdicts.tsv');
export const pagePath = join(import.meta.dirname, '../../docs/conformance.md');

const generatedPart = /(?<=<!-- counts -->\n)[\s\S]*?(?=<!-- \/counts -->)/;

/** `page` with the counts of each SIG and the failing tests between its two `counts` comments; the rest is written by hand. */
export function withCounts(page: string, verdicts: Verdicts): string {
  if (!generatedPart.test(page)) throw new Error('the page has no <!-- counts --> and <!-- /counts -->');
  const tests = [...verdicts].map(([name, verdict]) => ({ name, ...verdict }));
  const sigs = Map.groupBy(tests, ({ name }) => /^\[([^\]]+)\]/.exec(name)?.[1] ?? '');
  const failures = tests.filter(({ verdict }) => verdict === 'fails');
  const lines = [
    '| | tests | pass |',
    '|---|---:|---:|',
    ...[...sigs].map(([sig, ofSig]) => row(sig, ofSig)),
    row('all', tests),
    ...(failures.length === 0 ? [] : ['', ...failures.map(({ name, reason }) => `- **Fails:** \`${name}\` ${reason}`)]),
  ];
  return page.replace(generatedPart, () => `${lines.join('\n')}\n`);
}

function row(title: string, tests: readonly Verdict[]): string {
  return `| ${title} | ${tests.length} | ${tests.filter(({ verdict }) => verdict === 'passes').length} |`;
}
