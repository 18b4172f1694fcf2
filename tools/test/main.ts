/**
 * Builds, runs checks and tests, repeats the failures, and ends with one line, `N passed, N failed`.
 *
 *   node tools/test/main.ts --quick | --system | --long     a whole tier (`tiers.ts`)
 *   node tools/test/main.ts --quick | --system --record-costs   the tier, and it records what each file has cost (`costs.ts`)
 *   node tools/test/main.ts --long --part=NAME …            those parts of the long tier (`long-parts.ts`)
 *   node tools/test/main.ts --long --affected[=BASE]        the parts that the change since BASE affects, by default since main
 *   node tools/test/main.ts --long --list …                 only prints the names of the parts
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
import { outgrown, recordCosts, recordedCosts } from './costs.ts';
import { provideGoSettings } from './go-settings.ts';
import { jestNode, runJest, workers } from './jest-step.ts';
import { affectedParts, longPartNames, planOfPart } from './long-parts.ts';
import { type Plan, planOfFiles, planOfTier, type Step } from './plans.ts';
import { provideSeed } from './seed.ts';
import { provideShortTmpdir } from './short-tmpdir.ts';
import { runCheck, type StepOutcome } from './step.ts';
import { summary, withSkipsAsFailures } from './summary.ts';
import { isTooCostlyForQuick, testFiles, tiersOfFile } from './tiers.ts';

// Nx sets it, and tests compare what commands print.
delete process.env.FORCE_COLOR;
useCondaPackages(process.cwd());
provideGoSettings();
provideShortTmpdir();

const words = process.argv.slice(2);
const project = words[0] === '--project' ? words.splice(0, 2)[1] : undefined;
const tier = (['quick', 'system', 'long'] as const).find((name) => words[0] === `--${name}`);
if (tier !== undefined) words.shift();
const [parts, [base], [listing], [recording]] = [take('part'), take('affected'), take('list'), take('record-costs')];
const firstOption = words.findIndex((word) => word.startsWith('-'));
const jestOptions = firstOption < 0 ? [] : words.splice(firstOption);

if (tier !== 'long' && (parts.length > 0 || base !== undefined || listing !== undefined))
  fail('only npm run test:long has parts');
if (recording !== undefined && (tier === undefined || tier === 'long' || words.length + jestOptions.length > 0))
  fail('--record-costs needs a whole tier of CI');
if (listing !== undefined) {
  for (const name of chosenParts()) process.stdout.write(`${name}\n`);
  process.exit();
}

const plan = chosenPlan(words);
process.stderr.write(`seed ${provideSeed()}, ${workers} workers\n`);
const outcomes = await returningFilesToCaller(process.cwd(), async () => {
  const done = project === undefined && !process.env.ORRERY_TEST_BUILT ? await build() : [];
  // Without the product there is nothing to test, and one cause would be reported a thousand times.
  if (done.some(({ failed }) => failed > 0)) return done;
  for (const stage of plan) done.push(...(await Promise.all(stage.map(runRow))).flat());
  return done;
});
const steps = process.env.ORRERY_TEST_SKIPS === 'fail' ? outcomes.map(withSkipsAsFailures) : outcomes;
if (tier === 'quick')
  process.stdout.write('\nNot run: what needs root, other binaries or more CPU time. Use npm run test:system.\n');
// A file's cost is that of its tier's own steps. CI's repetitions on etcd and over protobuf have other ones.
const ownFiles = steps.filter(({ name }) => /^(tests|system)\b/.test(name)).flatMap(({ files }) => files);
const isWholeCiTier = (tier === 'quick' || tier === 'system') && words.length === 0;
if (isWholeCiTier && recording !== undefined) recordCosts(tier, ownFiles);
const notes = {
  outgrown: isWholeCiTier ? outgrown(ownFiles, recordedCosts(tier)) : [],
  isTooCostly: tier === 'quick' ? isTooCostlyForQuick : undefined,
  parts: tier === 'long' ? longPartNames : [],
};
process.stdout.write(`\n${summary(steps, notes)}\n`);
process.exitCode = steps.some(({ failed }) => failed > 0) ? 1 : 0;

/** Removes each `--NAME` and `--NAME=VALUE` from the arguments, and returns their values. */
function take(name: string): string[] {
  const found = words.filter((word) => word === `--${name}` || word.startsWith(`--${name}=`));
  for (const word of found) words.splice(words.indexOf(word), 1);
  return found.map((word) => word.slice(`--${name}=`.length));
}

function chosenPlan(patterns: readonly string[]): Plan {
  const all = testFiles();
  if (project !== undefined)
    return planOfFiles(all.filter((path) => path.startsWith(`${project}/`) && !tiersOfFile(path).includes('long')));
  if (patterns.length === 0 && tier === 'long') return chosenParts().flatMap((name) => planOfPart(name, all));
  if (patterns.length === 0)
    return (['quick', 'system'] as const).flatMap((one) => (one === (tier ?? one) ? planOfTier(one, all) : []));
  if (parts.length > 0 || base !== undefined) fail('name either parts or files');
  const files = patterns.flatMap((pattern) => {
    const expression = new RegExp(pattern.replace(/^\.\//, ''));
    const found = all.filter((path) => expression.test(path));
    if (found.length === 0) fail(`no test file matches ${pattern}`);
    if (tier !== undefined && tier !== 'long' && !found.some((path) => tiersOfFile(path).includes(tier)))
      fail(`${pattern} is in another tier; use npm run check -- ${pattern}`);
    return found;
  });
  return planOfFiles([...new Set(files)], tier);
}

function chosenParts(): readonly string[] {
  const unknown = parts.find((name) => !longPartNames.includes(name));
  if (unknown !== undefined) fail(`no part is named "${unknown}"; npm run test:long -- --list names them`);
  if (base === undefined) return parts.length > 0 ? parts : longPartNames;
  try {
    return [...new Set([...parts, ...affectedParts(changedFiles(process.cwd(), base || 'main'))])];
  } catch (error) {
    return fail((error as Error).message);
  }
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

async function runRow(row: readonly Step[]): Promise<StepOutcome[]> {
  const done: StepOutcome[] = [];
  for (const step of row) {
    if (typeof step === 'string') done.push(await runScript(step));
    else done.push(await runJest(step, jestOptions));
  }
  return done;
}

function runScript(name: string): Promise<StepOutcome> {
  return runCheck(name, npmCommand(['run', '--silent', name]).flat(), `npm run ${name}`);
}
