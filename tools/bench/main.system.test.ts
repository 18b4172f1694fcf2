import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it } from '@jest/globals';

const main = fileURLToPath(new URL('./main.ts', import.meta.url));

/** Node runs the benchmarks from their sources, with all that they import: it refuses what it cannot strip. */
it('says which benchmarks there are when there is none of that name', () => {
  const { status, stderr } = spawnSync(process.execPath, [main, 'no-such'], { encoding: 'utf8' });

  expect(stderr).toContain('there is no benchmark no-such; there are\n');
  expect(stderr).toContain('  cold-start ');
  expect(status).toBe(2);
});

it('prints the targets that no benchmark measures as not measured, and none of them as met [long]', () => {
  const { status, stdout } = spawnSync(process.execPath, [main, 'unmeasured'], { encoding: 'utf8' });

  const rows = stdout.split('\n').filter((line) => line.endsWith('| npm run bench unmeasured |'));
  expect(rows).toContain('| all of CI | not measured | min | ≤ 30 |  | npm run bench unmeasured |');
  for (const row of rows) expect(row).toMatch(/\| not measured \| \S+ \| ≤ [\d.]+ \| {2}\|/);
  expect(status).toBe(0);
});

it('says that the seeded chart was not measured without the chart [long]', () => {
  const env = { ...process.env, ORRERY_BENCH_CHART: '' };
  const { status, stdout } = spawnSync(process.execPath, [main, 'seeded-chart-tuned'], { encoding: 'utf8', env });

  expect(stdout.match(/\| not measured \| × \| ≤ 0\.2 \|/g)).toHaveLength(2);
  expect(stdout).toContain('needs the directory of the chart redis-ha in ORRERY_BENCH_CHART');
  expect(status).toBe(0);
});
