import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readJestReport } from './jest-report.ts';
import { rerunCommand } from './jest-step.ts';

/** Runs the files of `testdata` whose names match, with our environment and reporter. */
export function runFixtures(names: string, tier?: 'quick' | 'system', { order = '', args = [] as string[] } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-needs-'));
  const report = join(folder, 'report.json');
  const config = {
    roots: ['tools/test/testdata'],
    testRegex: `(${names})\\.fixture\\.ts$`,
    testEnvironment: './tools/test/product-environment.mjs',
    reporters: ['./tools/test/progress-reporter.ts'],
    extensionsToTreatAsEsm: ['.ts'],
    transform: { '\\.ts$': '@swc/jest' },
  };
  const jest = ['node_modules/jest/bin/jest.js', '--runInBand', '--json', `--outputFile=${report}`];
  const { status, stdout } = spawnSync(
    process.execPath,
    ['--experimental-vm-modules', ...jest, ...args, '--config', JSON.stringify(config)],
    { env: { ...process.env, ORRERY_TEST_TIER: tier, ORRERY_TEST_ORDER: order }, encoding: 'utf8' },
  );
  const read = readJestReport(report, status === 0, (path) => rerunCommand({ tier }, path));
  rmSync(folder, { recursive: true });
  return { ...read, stdout };
}
