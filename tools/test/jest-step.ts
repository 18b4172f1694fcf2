import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { RunMeter } from './file-meter.ts';
import { memoryBytes, workersFor } from './host.ts';
import { readJestReport } from './jest-report.ts';
import { nodeOnlyEnvironment } from './node-only.ts';
import { RunTmpdir } from './run-tmpdir.ts';
import { runStep, type StepOutcome } from './step.ts';

/**
 * Node for Jest. Whole clusters live in its processes, and what a test file has loaded stays alive: by default a fifth of the time goes into
 * collections that find little. With this much room a worker is replaced before most of them, and helper threads would only wait for a core.
 */
export const jestNode = [
  process.execPath,
  '--experimental-vm-modules',
  '--disable-warning=ExperimentalWarning',
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=1024',
  '--external-memory-accounted-in-global-limit',
  '--single-threaded-gc',
  '--no-flush-bytecode',
  // Most of a test file's code runs too briefly to earn back V8's thorough compiler.
  '--invocation-count-for-turbofan=30000',
];

export const workers = workersFor(availableParallelism(), memoryBytes());
/** System tests wait for other processes and for real time, during which a core would be idle. */
export const systemWorkers = workersFor(Math.ceil(1.5 * availableParallelism()), memoryBytes());

const commands = { quick: 'npm test', system: 'npm run test:system', any: 'npm run check' };

/** One run of Jest. */
export interface JestStep {
  readonly name: string;
  /** Default: one for each core. */
  readonly workers?: number;
  readonly files: readonly string[];
  /** Only this tier's tests of those files; default all. */
  readonly tier?: 'quick' | 'system';
  /** Environment variables that change what the tests do. */
  readonly variables?: Readonly<Record<string, string>>;
}

export async function runJest(step: JestStep, jestOptions: readonly string[]): Promise<StepOutcome> {
  const { name, files, tier, variables } = step;
  const directory = mkdtempSync(join(tmpdir(), 'orrery-test-'));
  const reports = resolve(process.env.ORRERY_TEST_REPORTS ?? directory);
  const report = join(reports, `${name}.json`);
  mkdirSync(reports, { recursive: true });
  rmSync(report, { force: true });
  const hasWorkers = jestOptions.some((option) => /^(-i|-w|--runInBand|--maxWorkers)/.test(option));
  const isVerbose = jestOptions.includes('--verbose');
  const args = [
    ...(hasWorkers ? [] : [`--maxWorkers=${step.workers ?? workers}`]),
    ...(isVerbose ? [] : ['--reporters=./tools/test/progress-reporter.ts']),
    ...['--json', `--outputFile=${report}`, ...jestOptions, '--runTestsByPath', ...files],
  ];
  const meter = new RunMeter(join(directory, 'costs'));
  const temporary = new RunTmpdir();
  const env = {
    ...process.env,
    TMPDIR: temporary.path,
    ...meter.variables,
    ORRERY_TEST_BUNDLED: '1',
    ORRERY_TEST_STEP: name,
    ORRERY_TEST_TIER: tier,
    ...(tier === 'quick' && nodeOnlyEnvironment(directory)),
    ...variables,
  };
  meter.start();
  try {
    return await runStep(name, [...jestNode, 'node_modules/jest/bin/jest.js', ...args], {
      env,
      live: isVerbose ? 'stderr' : 'stdout',
      report: (isGood) => {
        const costs = meter.stop();
        writeFileSync(join(reports, `${name}.costs.json`), JSON.stringify(Object.fromEntries(costs)));
        return readJestReport(report, isGood, (path) => rerunCommand(step, path), costs);
      },
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
    const kept = temporary.remove();
    if (kept !== undefined) process.stderr.write(`${kept}\n`);
  }
}

/** Of a whole file, because its tests may be the steps of a scenario. */
export function rerunCommand({ tier, variables }: Pick<JestStep, 'tier' | 'variables'>, path?: string): string {
  const { ORRERY_TEST_SEED, ORRERY_TEST_ORDER } = process.env;
  const assignments = Object.entries({
    ORRERY_TEST_SEED,
    ...(ORRERY_TEST_ORDER && { ORRERY_TEST_ORDER }),
    ...variables,
  });
  const words = [...assignments.map((pair) => pair.join('=')), commands[tier ?? 'any']];
  return [...words, ...(path === undefined ? [] : ['--', path])].join(' ');
}
