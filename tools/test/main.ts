/**
 * Builds, runs checks and tests, repeats the failures, and ends with one line, `N passed, N failed`.
 *
 *   node tools/test/main.ts --quick | --system | --long     a whole tier (`tiers.ts`)
 *   node tools/test/main.ts TIER --shard=2/4                the second quarter of it
 *   node tools/test/main.ts [TIER] PATTERN … [JEST-OPTION …]   the files whose paths match, without checks
 *   node tools/test/main.ts                                 the two tiers of CI
 *   node tools/test/main.ts --project DIRECTORY             what CI runs of that directory's tests, on the product as it is built: Nx's `test` target
 *
 * Tests that need more than this host has are skipped (`needs.ts`); with `ORRERY_TEST_SKIPS=fail`, as in CI, they count as failed.
 * `ORRERY_TEST_BUILT=1` skips the build, which the run before has made of the same sources.
 */
import { useCondaPackages } from '../setup/conda-packages.mjs';
import { npmCommand } from '../setup/npm-command.mjs';
import { returningFilesToCaller } from '../setup/sudo-caller.mjs';
import { changedFiles } from './changed-files.ts';
import { jestNode, runJest, workers } from './jest-step.ts';
import { type Plan, planOfFiles, planOfTier, shardOf } from './plans.ts';
import { provideSeed } from './seed.ts';
import { provideShortTmpdir } from './short-tmpdir.ts';
import { runCheck, type StepOutcome } from './step.ts';
import { summary, withSkipsAsFailures } from './summary.ts';
import { isTooCostlyForQuick, testFiles, tiersOfFile } from './tiers.ts';

// Fewer collections in the Go programs that end soon: the compiler, esbuild, kubectl.
process.env.GOGC ??= '400';
// Nx sets it, and tests compare what commands print.
delete process.env.FORCE_COLOR;
useCondaPackages(process.cwd());
provideShortTmpdir();

const words = process.argv.slice(2);
const project = words[0] === '--project' ? words.splice(0, 2)[1] : undefined;
const tier = (['quick', 'system', 'long'] as const).find((name) => words[0] === `--${name}`);
if (tier !== undefined) words.shift();
const shardAt = words.findIndex((word) => word.startsWith('--shard'));
const [shard] = shardAt < 0 ? [] : words.splice(shardAt, 1);
const firstOption = words.findIndex((word) => word.startsWith('-'));
const jestOptions = firstOption < 0 ? [] : words.splice(firstOption);

const plans = chosenPlans(words).map(chosenShard);
process.stderr.write(`seed ${provideSeed()}, ${workers} workers\n`);
const outcomes = await returningFilesToCaller(process.cwd(), async () => {
  const done = project === undefined && !process.env.ORRERY_TEST_BUILT ? await build() : [];
  // Without the product there is nothing to test, and one cause would be reported a thousand times.
  if (done.some(({ failed }) => failed > 0)) return done;
  for (const plan of plans) done.push(...(await Promise.all(plan.rows.map(runRow))).flat());
  return done;
});
const steps = process.env.ORRERY_TEST_SKIPS === 'fail' ? outcomes.map(withSkipsAsFailures) : outcomes;
if (tier === 'quick')
  process.stdout.write('\nNot run: what needs root, other binaries or more CPU time. Use npm run test:system.\n');
if (shard !== undefined) process.stdout.write(`\nNot run: the files outside ${shard}.\n`);
const notes = {
  rotatedFiles: plans.flatMap((plan) => plan.rotatedFiles),
  isTooCostly: tier === 'quick' ? isTooCostlyForQuick : undefined,
};
process.stdout.write(`\n${summary(steps, notes)}\n`);
process.exitCode = steps.some(({ failed }) => failed > 0) ? 1 : 0;

function chosenPlans(patterns: readonly string[]): Plan[] {
  const all = testFiles();
  if (project !== undefined)
    return [planOfFiles(all.filter((path) => path.startsWith(`${project}/`) && !tiersOfFile(path).includes('long')))];
  if (patterns.length === 0)
    return (tier ? [tier] : (['quick', 'system'] as const)).map((one) =>
      planOfTier(one, all, one === 'system' ? change() : []),
    );
  const files = patterns.flatMap((pattern) => {
    const expression = new RegExp(pattern.replace(/^\.\//, ''));
    const found = all.filter((path) => expression.test(path));
    if (found.length === 0) fail(`no test file matches ${pattern}`);
    if (tier !== undefined && tier !== 'long' && !found.some((path) => tiersOfFile(path).includes(tier)))
      fail(`${pattern} is in another tier; use npm run check -- ${pattern}`);
    return found;
  });
  return [planOfFiles([...new Set(files)], tier)];
}

function change(): string[] {
  const changed = changedFiles(process.cwd(), process.env.ORRERY_TEST_BASE);
  process.stderr.write(changed ? `${changed.length} files changed\n` : 'no git history, so no subject is preferred\n');
  return changed ?? [];
}

function chosenShard(plan: Plan): Plan {
  if (shard === undefined) return plan;
  const [, index = 0, count = 0] = /^--shard=(\d+)\/(\d+)$/.exec(shard)?.map(Number) ?? [];
  if (index < 1 || index > count) fail(`${shard} names no shard; the second of four is --shard=2/4`);
  const own = shardOf(plan, index, count);
  if (own.rows.flat().every((step) => typeof step !== 'string' && step.files.length === 0))
    fail(`${shard} has no test file; use fewer shards`);
  return own;
}

function fail(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

async function build(): Promise<StepOutcome[]> {
  const built = await runScript('build');
  if (built.failed > 0) return [built];
  return [built, await runCheck('bundle', [...jestNode, 'tools/test/bundle.ts'], 'node tools/test/bundle.ts')];
}

async function runRow(row: Plan['rows'][number]): Promise<StepOutcome[]> {
  const done: StepOutcome[] = [];
  for (const step of row) {
    if (typeof step === 'string') done.push(await runScript(step));
    else if (step.files.length > 0) done.push(await runJest(step, jestOptions));
  }
  return done;
}

function runScript(name: string): Promise<StepOutcome> {
  return runCheck(name, npmCommand(['run', '--silent', name]).flat(), `npm run ${name}`);
}
