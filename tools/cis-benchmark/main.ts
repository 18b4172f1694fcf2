/**
 * Writes `docs/reference/cis-benchmark.md`.
 *
 *   node tools/cis-benchmark/main.ts
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { benchmarkPage } from './benchmark-page.ts';

const repository = join(import.meta.dirname, '../..');
writeFileSync(join(repository, 'docs/reference/cis-benchmark.md'), benchmarkPage(repository));
