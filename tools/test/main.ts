/**
 * Runs all checks and tests, says how long each step took, and ends with one line, `N passed, N failed`. After the build two rows of steps run
 * side by side: tests that live on loopback; and the checks, then tests that change the machine (network namespaces, mounts, iptables), one at a time, then
 * the simulator, which says its seeds, then tests that need storage once more with a real etcd in its place.
 *
 *   node tools/test/main.ts                       everything that CI runs
 *   node tools/test/main.ts --long                what takes longer: files named `*.long.*`, every API test on etcd, storage's longer campaigns, more seeds and the oldest kubectl,
 *                                                 two hundred seeds of the simulator, its planted bugs
 *   node tools/test/main.ts JEST-ARGUMENT …       the tests that they choose, without checks and etcd
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readJestReport } from './jest-report.ts';
import { runStep, type StepOutcome } from './step.ts';
import { summary } from './summary.ts';

/** Tests whose outcome depends on how objects are stored. The others ask what the API server does before and after that. */
const storageTests = `test/api/(${[
  'apply',
  'cluster-objects',
  'custom-resources',
  'custom-resource-versions',
  'delete-collection',
  'lifecycle',
  'lists',
  'objects',
  'pods-and-services',
  'quota-and-limits',
  'watches',
].join('|')})\\.test`;

const contractTest = 'test/contract/contract\\.test';

const parallel = ['--selectProjects=parallel', '--maxWorkers=2'];
const machine = ['--selectProjects=machine', '--runInBand'];
const simulation = ['--selectProjects=simulation', '--runInBand', '--verbose'];
const plantedBugs = 'mutations.simulation';
/** Storage among faults, each campaign with this many; for each run there is `killed-members` with fewer. */
const campaigns = 'test/storage-faults/(killed-members|mixed-faults|partitions)';
const faultsOfCampaign = '20';
/** Tests of the machine project that are too long for each run. `killed-services` asks of each service what `stopped-services` does, and more. */
const longMachineTests = 'test/(storage-faults/(mixed-faults|partitions)|faults/stopped-services)';
const longTests = '\\.long\\.';
/** Tests that do more where `ORRERY_TEST_LONG` is set. */
const thorough = [
  'test/faults/',
  'test/contract/kubectl',
  'test/conformance/cli/',
  'test/api/(explain|every-kind)',
  'libs/raft/src/raft.property',
];
const etcd = { ORRERY_TEST_STORAGE: 'etcd' };

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-'));
process.once('exit', () => rmSync(folder, { recursive: true, force: true }));

const words = process.argv.slice(2);
const steps = await (words.length === 0 ? runEverything() : words[0] === '--long' ? runLong() : runChosen(words));
process.stdout.write(`${summary(steps)}\n`);
process.exitCode = steps.some(({ failed }) => failed > 0) ? 1 : 0;

async function runEverything(): Promise<StepOutcome[]> {
  const build = await runScript('build');
  // Without the product there is nothing to test, and one cause would be reported a thousand times.
  if (build.failed > 0) return [build];
  const rows = await Promise.all([
    inTurn(() => runJest('parallel', [...parallel, '--testPathIgnorePatterns=\\.(long|machine|simulation)\\.'])),
    inTurn(
      () => runScript('lint'),
      () => runScript('typecheck'),
      () => runJest('machine', [...machine, `--testPathIgnorePatterns=${longMachineTests}|${longTests}`]),
      () => runJest('simulation', [...simulation, `--testPathIgnorePatterns=${plantedBugs}`]),
      () => runJest('on etcd', [...parallel, storageTests, contractTest], { ...etcd, ORRERY_TEST_CLIENTS: 'raw' }),
    ),
  ]);
  return [build, ...rows.flat()];
}

function runLong(): Promise<StepOutcome[]> {
  return inTurn(
    () => runJest('long', [...parallel, longTests]),
    () => runJest('long on the machine', [...machine, longTests]),
    () => runJest('on etcd', [...parallel, 'test/api/', 'test/contract/'], etcd),
    () => runJest('campaigns', [...machine, campaigns], { ORRERY_RUNS: faultsOfCampaign }),
    () => runJest('stopped services', [...machine, 'test/faults/stopped-services']),
    () => runJest('more seeds', [...parallel, ...thorough], { ORRERY_TEST_LONG: '1' }),
    () => runJest('planted bugs', [...simulation, plantedBugs]),
    () => runJest('simulation', [...simulation, 'storage.simulation'], { SIM_SEEDS: '200' }),
  );
}

async function runChosen(jestArguments: readonly string[]): Promise<StepOutcome[]> {
  const build = await runScript('build');
  if (build.failed > 0) return [build];
  return inTurn(
    () => runJest('parallel', [...parallel, ...jestArguments]),
    () => runJest('machine', [...machine, ...jestArguments]),
    () => runJest('simulation', [...simulation, ...jestArguments]),
  );
}

async function inTurn(...steps: readonly (() => Promise<StepOutcome>)[]): Promise<StepOutcome[]> {
  const outcomes: StepOutcome[] = [];
  for (const step of steps) outcomes.push(await step());
  return outcomes;
}

function runScript(name: string): Promise<StepOutcome> {
  return runStep(name, ['npm', 'run', '--silent', name]);
}

function runJest(name: string, args: readonly string[], environment: NodeJS.ProcessEnv = {}): Promise<StepOutcome> {
  const report = join(folder, `${name}.json`);
  // Whole clusters live in the test processes: with more room for young objects, fewer are copied.
  const node = [
    process.execPath,
    '--experimental-vm-modules',
    '--disable-warning=ExperimentalWarning',
    '--max-semi-space-size=64',
  ];
  // Machines may be slow; what hangs ends all the same.
  const common = ['--passWithNoTests', '--testTimeout=30000', '--json', `--outputFile=${report}`];
  return runStep(
    name,
    [...node, 'node_modules/jest/bin/jest.js', ...common, ...args],
    { stdio: ['ignore', 'ignore', 'inherit'], env: { ...process.env, ...environment } },
    (isGood) => readJestReport(report, isGood),
  );
}
