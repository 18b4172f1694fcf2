/**
 * Runs all checks and tests, says how long each step took, and ends with one line, `N passed, N failed`. After the build two rows of steps run
 * side by side: tests that live on loopback; and the checks, then tests that change the machine (network namespaces, mounts, iptables), one at a time, then
 * the simulator, which says its seeds, then tests that need storage once more with a real etcd in its place.
 *
 *   node tools/test/main.ts                       everything that CI runs
 *   node tools/test/main.ts --long                what takes longer: files named `*.long.*`, every API test on etcd, storage's longer campaigns, more seeds and the oldest kubectl,
 *                                                 two hundred seeds of the simulator, its planted bugs
 *   node tools/test/main.ts --project DIRECTORY   what CI runs of that directory's tests, on the product as it is built: Nx's `test` target
 *   node tools/test/main.ts JEST-ARGUMENT …       the tests that they choose, without checks and etcd
 *
 * Tests that need more than this host has are skipped (`needs.ts`); with `ORRERY_TEST_SKIPS=fail`, as in CI, they count as failed.
 */
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { npmCommand } from '../setup/npm-command.mjs';
import { returningFilesToCaller } from '../setup/sudo-caller.mjs';
import { readJestReport } from './jest-report.ts';
import { runStep, type StepOutcome } from './step.ts';
import { summary, withSkipsAsFailures } from './summary.ts';

/** The API tests that depend most on how objects are stored; the long run gives all of them to an etcd. */
const storageTests = 'test/api/(lists|objects|watches)\\.test';

const parallel = ['--selectProjects=parallel', '--maxWorkers=2'];
const onMachine = '--selectProjects=machine';
const machine = [onMachine, '--runInBand'];
const simulation = ['--selectProjects=simulation', '--runInBand', '--verbose'];
const plantedBugs = 'mutations.simulation';
/** Storage among faults, each campaign with this many; for each run there is `killed-members` with fewer. */
const campaigns = 'test/resilience/storage/(killed-members|mixed-faults|partitions)';
const faultsOfCampaign = '20';
const longCampaigns = 'test/resilience/storage/(mixed-faults|partitions)';
const longTests = '\\.long\\.';
/** Tests that do more where `ORRERY_TEST_LONG` is set. */
const thorough = ['test/resilience/faults/', 'test/api/kubectl/', 'test/api/every-kind', 'libs/raft/src/raft.property'];
const firstSession = 'test/cli/first-session';
const overProtobuf = { ORRERY_TEST_OBJECTS: 'protobuf' };
const etcd = { ORRERY_TEST_STORAGE: 'etcd' };

/**
 * Node for Jest. Whole clusters live in its processes, and what a test file has loaded stays alive: by default a fifth of the time goes into
 * collections that find little. With this much room a worker is replaced before most of them, and helper threads would only wait for a core.
 */
const node = [
  process.execPath,
  '--experimental-vm-modules',
  '--disable-warning=ExperimentalWarning',
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=1024',
  '--external-memory-accounted-in-global-limit',
  '--single-threaded-gc',
  '--no-flush-bytecode',
];
// The same for the programs in Go that end soon: the compiler, esbuild, kubectl.
process.env.GOGC ??= '400';
// Nx sets it, and tests compare what commands print.
delete process.env.FORCE_COLOR;

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-'));
process.once('exit', () => rmSync(folder, { recursive: true, force: true }));

const words = process.argv.slice(2);
const outcomes = await returningFilesToCaller(process.cwd(), () => {
  if (words[0] === '--project') return runProject(words[1] ?? '');
  return withProduct(words.length === 0 ? runEverything : words[0] === '--long' ? runLong : () => runChosen(words));
});
const steps = process.env.ORRERY_TEST_SKIPS === 'fail' ? outcomes.map(withSkipsAsFailures) : outcomes;
process.stdout.write(`${summary(steps)}\n`);
process.exitCode = steps.some(({ failed }) => failed > 0) ? 1 : 0;

/** Without the product there is nothing to test, and one cause would be reported a thousand times. */
async function withProduct(run: () => Promise<StepOutcome[]>): Promise<StepOutcome[]> {
  const build = await runScript('build');
  if (build.failed > 0) return [build];
  const bundle = await runStep('bundle', [...node, 'tools/test/bundle.ts']);
  return [build, bundle, ...(bundle.failed > 0 ? [] : await run())];
}

async function runEverything(): Promise<StepOutcome[]> {
  const rows = await Promise.all([
    inTurn(() => runJest('parallel', [...parallel, '--testPathIgnorePatterns=\\.(long|machine|simulation)\\.'])),
    inTurn(
      () => runScript('lint'),
      () => runScript('typecheck'),
      () => runJest('machine', [...machine, `--testPathIgnorePatterns=${longCampaigns}|${longTests}`]),
      () => runJest('simulation', [...simulation, `--testPathIgnorePatterns=${plantedBugs}`]),
      () => runJest('on etcd', [...parallel, storageTests], etcd),
      () =>
        runJest('over protobuf', [...parallel, storageTests, 'test/controllers/workloads/deployments'], overProtobuf),
    ),
  ]);
  return rows.flat();
}

async function runLong(): Promise<StepOutcome[]> {
  const rows = await Promise.all([
    inTurn(
      () => runJest('long', [...parallel, longTests, ...thorough], { ORRERY_TEST_LONG: '1' }),
      () => runJest('on etcd', [...parallel, 'test/api/', 'test/security/access/'], etcd),
      () => runJest('over protobuf', [...parallel, 'test/api/', 'test/controllers/'], overProtobuf),
      () => runJest('planted bugs', [...simulation, plantedBugs]),
      () => runJest('simulation', [...simulation, '(storage|cluster).simulation'], { SIM_SEEDS: '200' }),
    ),
    inTurn(
      () => runJest('long on the machine', [...machine, longTests, firstSession], { ORRERY_TEST_LONG: '1' }),
      () => runJest('campaigns', [...machine, campaigns], { ORRERY_RUNS: faultsOfCampaign }),
    ),
  ]);
  return rows.flat();
}

function runChosen(jestArguments: readonly string[]): Promise<StepOutcome[]> {
  return inTurn(
    () => runJest('parallel', [...parallel, ...jestArguments]),
    () => runJest('machine', [...machine, ...jestArguments]),
    () => runJest('simulation', [...simulation, ...jestArguments]),
  );
}

function runProject(directory: string): Promise<StepOutcome[]> {
  const leftOut = new RegExp(`${longTests}|${longCampaigns}|${plantedBugs}`);
  const files = globSync(`${directory}/**/*.test.ts`, { exclude: ['**/node_modules', '**/dist'] })
    .map((path) => path.replaceAll(sep, '/'))
    .filter((path) => !leftOut.test(path));
  const kinds = Map.groupBy(files, (path) => /\.(machine|simulation)\.test\.ts$/.exec(path)?.[1]);
  const steps = Object.entries({ parallel, machine, simulation }).flatMap(([name, args]) => {
    const paths = kinds.get(name === 'parallel' ? undefined : name);
    return paths === undefined ? [] : [() => runJest(name, [...args, '--runTestsByPath', ...paths])];
  });
  return inTurn(...steps);
}

async function inTurn(...steps: readonly (() => Promise<StepOutcome>)[]): Promise<StepOutcome[]> {
  const outcomes: StepOutcome[] = [];
  for (const step of steps) outcomes.push(await step());
  return outcomes;
}

function runScript(name: string): Promise<StepOutcome> {
  return runStep(name, npmCommand(['run', '--silent', name]).flat());
}

function runJest(name: string, args: readonly string[], environment: NodeJS.ProcessEnv = {}): Promise<StepOutcome> {
  const report = join(folder, `${name}.json`);
  const common = ['--passWithNoTests', '--json', `--outputFile=${report}`];
  // These run nats-server for many minutes, whose heap would grow to five times what is live.
  const goDefaults = args.includes(onMachine) && { GOGC: '100' };
  const env = { ...process.env, ORRERY_TEST_BUNDLED: '1', ...goDefaults, ...environment };
  return runStep(
    name,
    [...node, 'node_modules/jest/bin/jest.js', ...common, ...args],
    { stdio: ['ignore', 'ignore', 'inherit'], env },
    (isGood) => readJestReport(report, isGood),
  );
}
