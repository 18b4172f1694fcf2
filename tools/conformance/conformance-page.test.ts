import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { pagePath, verdictsPath, withCounts } from './conformance-page.ts';
import { readVerdicts } from './upstream-verdicts.ts';

it('finds the recorded results in docs/conformance.md; `npm run conformance` writes them', () => {
  const page = readFileSync(pagePath, 'utf8');
  expect(page).toBe(withCounts(page, readVerdicts(readFileSync(verdictsPath, 'utf8'))));
});

it('counts by SIG, names each failure and keeps the rest of the page', () => {
  const verdicts = readVerdicts('[sig-a] one\tpasses\n[sig-a] two\tfails\tneeds $& a driver\n[sig-b] three\tpasses\n');
  expect(withCounts('before\n<!-- counts -->\nold\n<!-- /counts -->\nafter\n', verdicts).split('\n')).toEqual([
    'before',
    '<!-- counts -->',
    '| | tests | pass |',
    '|---|---:|---:|',
    '| sig-a | 2 | 1 |',
    '| sig-b | 1 | 1 |',
    '| all | 3 | 2 |',
    '',
    '- **Fails:** `[sig-a] two` needs $& a driver',
    '<!-- /counts -->',
    'after',
    '',
  ]);
});
