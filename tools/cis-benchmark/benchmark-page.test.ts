import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { benchmarkPage } from './benchmark-page.ts';

const repository = join(import.meta.dirname, '../..');

it('finds docs/reference/cis-benchmark.md as the table of rules has it; `npm run cis-benchmark` writes it anew', () => {
  expect(readFileSync(join(repository, 'docs/reference/cis-benchmark.md'), 'utf8')).toBe(benchmarkPage(repository));
});
