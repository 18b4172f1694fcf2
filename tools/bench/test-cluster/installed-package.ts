import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { UserProject } from '../../pack/user-project.ts';
import type { Bench, Figure } from '../report/figure.ts';
import { median } from '../report/statistics.ts';

const runs = 3;
const atOnce = 8;
const clustersOfFile = 4;

interface Runner {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  /** The module with `test`, for runners of ES modules. Jest runs CommonJS and has `test` as a global. */
  readonly module?: string;
}

const runners: readonly Runner[] = [
  { name: 'Jest', command: ['jest', '--testTimeout=120000', `--maxWorkers=${atOnce}`] },
  { name: 'Vitest', command: ['vitest', 'run', '--testTimeout=120000', `--maxWorkers=${atOnce}`], module: 'vitest' },
  { name: 'node:test', command: ['node', '--test', `--test-concurrency=${atOnce}`], module: 'node:test' },
];

/** Milliseconds of one test. */
interface Times {
  readonly sinceRunner: number;
  /** Since its file began, with the loading of the package. */
  readonly sinceFile: number;
  readonly start: number;
}

/** The packed package in a project of its own, under each test runner. */
export async function installedFigures(project: UserProject, { progress }: Bench): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const runner of runners) {
    progress(`the package in ${runner.name}`);
    // The first run compiles what later ones find in a cache.
    await timesOf(project, runner, 1, 1);
    const alone: Times[][] = [];
    for (let run = 0; run < runs; run++) alone.push(await timesOf(project, runner, 1, clustersOfFile));
    const crowd = await timesOf(project, runner, atOnce, 1);
    const figure = (name: string, value: number): Figure => ({
      name: `package in ${runner.name}: ${name}`,
      value,
      unit: 'ms',
    });
    figures.push(
      figure("first test green after the runner's start", median(alone.flatMap(([first]) => first?.sinceRunner ?? []))),
      figure('each further cluster', median(alone.flatMap((tests) => tests.slice(1).map(({ start }) => start)))),
      figure(`slowest of ${atOnce} files side by side`, Math.max(...crowd.map(({ sinceFile }) => sinceFile))),
    );
  }
  return figures;
}

async function timesOf(project: UserProject, runner: Runner, files: number, tests: number): Promise<Times[]> {
  const [program, ...args] = runner.command;
  const subfolder = `${program}-${files}`;
  const path = (name: string): string => join(project.folder, subfolder, name);
  mkdirSync(path('.'), { recursive: true });
  // Jest runs a few fast files one after the other, unless its workers have a limit.
  const jest = files > 1 ? { workerIdleMemoryLimit: '4GB' } : {};
  writeFileSync(path('package.json'), JSON.stringify({ type: runner.module ? 'module' : 'commonjs', jest }));
  for (let file = 0; file < files; file++) writeFileSync(path(`${file}.test.js`), testFile(runner, tests));
  writeFileSync(path('times'), '');
  const begun = Date.now();
  await project.run(program, args, subfolder);
  const lines = readFileSync(path('times'), 'utf8').trim().split('\n');
  return lines
    .map((line) => JSON.parse(line))
    .map(({ greenAt, ...times }) => ({ ...times, sinceRunner: greenAt - begun }));
}

/** Each test starts a cluster, writes an object and closes the cluster. */
function testFile({ module }: Runner, tests: number): string {
  const load = module ? 'await import' : 'require';
  return `${module ? `import { test } from '${module}';` : ''}
const begun = Date.now();
const { appendFileSync } = ${load}('node:fs');
const { ConfigMap } = ${load}('orrery/api');
const { startCluster } = ${load}('orrery/testing');
for (let index = 0; index < ${tests}; index++) {
  test('cluster ' + index, async () => {
    const asked = Date.now();
    const cluster = await startCluster();
    const start = Date.now() - asked;
    await cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name: 'first' } });
    await cluster.close();
    appendFileSync('times', JSON.stringify({ start, sinceFile: Date.now() - begun, greenAt: Date.now() }) + '\\n');
  });
}
`;
}
