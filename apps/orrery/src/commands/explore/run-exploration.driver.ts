import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, constants } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { faultIds, faultName } from '@orrery/chaos';
import { UsageError } from '@orrery/cluster/basics';
import {
  type DeployOptions,
  Exploration,
  ExploreError,
  type ExploreReport,
  FindingFiles,
  findingLinesOf,
  findingPatterns,
  HostNeededError,
  junitOf,
  newFindingsText,
  readAcceptedFindings,
  readPlan,
  readScenario,
  type Scenario,
  summaryOf,
  type TrialKind,
  trialKinds,
} from '@orrery/explore';
import { ManifestError } from '@orrery/manifests';
import { formatDuration, type Milliseconds, parseDurationWithDays, plainLines } from '@orrery/runtime';
import { listed, oneOf, wholeNumber } from '../../command-line/option-values.ts';
import { ignoreInGit } from '../../host/git-ignore.driver.ts';
import { releaseOptions } from '../../options/up-options.ts';
import { quoted } from '../../terminal/quoted.ts';
import { containersOf, workerProgramOf } from './container-choice.driver.ts';
import { deployFlagNames, deployOptionsOf } from './deploy-options.ts';
import { exploreFlags } from './explore-flags.ts';
import { type ExploreCall, exitCodeOf, isStrict, printReport, warnIfInconclusive } from './print-report.ts';

const durationMax: Milliseconds = 24 * 3_600_000;
/** Each takes the memory of a cluster. */
const spareJobs = 2;
const stopDuration: Milliseconds = 500;
/** Between two lines of progress in a log. */
const logInterval: Milliseconds = 15_000;

/** Exits with 1 for findings, with 2 if the operator could not be explored, and with 3 if the run is inconclusive. */
export async function runExploration(call: ExploreCall): Promise<void> {
  const { values } = call;
  try {
    const report = await explore(call, await deployOptionsOf(values));
    const newFindings = values.replay === undefined ? writeNewFindings(call, report) : undefined;
    printReport(call, report, elapsed(), newFindings);
    // After a signal, its exit code says enough.
    if (process.exitCode !== undefined) return;
    warnIfInconclusive(call, report);
    if (report.findings.length === 0) warnOfIdleFaults(call, report);
    process.exitCode = exitCodeOf(call, report);
  } catch (cause) {
    const isOfInput =
      cause instanceof ExploreError || cause instanceof ManifestError || (cause instanceof Error && 'syscall' in cause);
    throw isOfInput ? new UsageError(cause.message, { cause }) : cause;
  }
}

/** A pod that the user has not asked for gives way to the host if the operator does not start in it. */
async function explore(call: ExploreCall, deploy: DeployOptions | undefined): Promise<ExploreReport> {
  const scenario = await scenarioOf(call, deploy);
  const mayUseHost = scenario.deployed !== undefined && !deploy?.isRequired;
  const exploration = explorationOf(call, scenario, mayUseHost);
  for (const note of scenario.notes) call.terminal.note(plainLines(note));
  try {
    await runUntilSignal(call, exploration);
    return exploration.report;
  } catch (error) {
    for (const line of findingLinesOf(exploration.report)) call.terminal.note(line);
    const isOfPod = error instanceof HostNeededError || exploration.report.trials.length === 0;
    if (!(error instanceof ExploreError && mayUseHost && isOfPod)) throw error;
    call.terminal.warn(`trying the host, as with --deploy none, because in its pod ${error.message}`);
    return explore(call, undefined);
  }
}

async function runUntilSignal(call: ExploreCall, exploration: Exploration): Promise<void> {
  mkdirSync(call.values.output, { recursive: true });
  ignoreInGit(call.values.output, findingPatterns);
  writeJunit(call, exploration.report);
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      process.exitCode = 128 + constants.signals[signal];
      void exploration.stop();
    });
  }
  await exploration.run().finally(() => {
    call.terminal.progress('');
    writeJunit(call, exploration.report);
  });
}

async function scenarioOf({ values, operands }: ExploreCall, deploy: DeployOptions | undefined): Promise<Scenario> {
  const duration = (flag: 'quiet-period' | 'requeue-wait' | 'timeout') => durationOf(flag, values[flag]);
  const timing = {
    quietPeriod: duration('quiet-period'),
    requeueWait: duration('requeue-wait'),
    timeout: duration('timeout'),
  };
  const { manifests = [], steps: stepsFile, replay: replayFile } = values;
  const containers = await containersOf(values);
  const inheritedVariables = values['inherit-env']?.flatMap(listed);
  return readScenario({
    command: operands,
    timing,
    manifests,
    stepsFile,
    replayFile,
    deploy,
    containers,
    inheritedVariables,
  });
}

function explorationOf(call: ExploreCall, given: Scenario, mayUseHost: boolean): Exploration {
  const { values, terminal } = call;
  const replay = values.replay === undefined ? undefined : readPlan(values.replay, given.steps);
  const scenario = {
    ...given,
    kubernetesVersion: releaseOptions(values).kubernetesVersion ?? replay?.kubernetesVersion,
  };
  let loggedAt = 0;
  const exploration = new Exploration({
    scenario,
    kinds: kindsOf(values),
    replay,
    mayUseHost,
    requiresCore: values['require-core'],
    spareJobs: values.jobs === undefined ? spareJobs : 0,
    seed: wholeNumber('seed', values.seed, 0, 2 ** 31),
    jobs: values.jobs === undefined ? Math.min(8, availableParallelism() + 1) : wholeNumber('jobs', values.jobs, 1, 64),
    budget: remainderOf(durationOf('budget', values.budget)),
    shard: shardOf(values),
    accepted: readAcceptedFindings(values.accepted),
    failFast: values['fail-fast'],
    files: new FindingFiles(values.output, scenario, {
      replay: (plan) => replayCommand(call, plan),
      dashboard: (recording) => `orrery dashboard ${quoted(recording)}`,
    }),
    workerProgram: workerProgramOf(values, scenario),
    onNote: terminal.note,
    onFinding: ({ story }) => terminal.note(`\nFINDING: ${story}\n`),
    onTrial(name) {
      const line = `${elapsed()}: ${summaryOf(exploration.report)}; ${name}`;
      terminal.progress(line);
      if (terminal.isInteractive || performance.now() - loggedAt < logInterval) return;
      loggedAt = performance.now();
      terminal.note(line);
    },
  });
  return exploration;
}

/** Without what this process has used, and the time to stop the workers. */
function remainderOf(budget: Milliseconds): Milliseconds {
  return Math.max(0, budget - process.uptime() * 1000 - Math.min(budget / 20, stopDuration));
}

function shardOf({ shard, replay }: ExploreCall['values']): { index: number; count: number } {
  if (shard !== undefined && replay !== undefined) throw new UsageError('--shard cannot be combined with --replay');
  const [, index = 0, count = 0] = /^(\d{1,4})\/(\d{1,4})$/.exec(shard ?? '1/1')?.map(Number) ?? [];
  if (index >= 1 && index <= count) return { index, count };
  throw new UsageError(`--shard must be I/N with I from 1 to N, such as 2/4, not "${shard}"`);
}

function kindsOf({ only, without = '' }: ExploreCall['values']): TrialKind[] {
  const kindsIn = (flag: string, list: string) => listed(list).flatMap((word) => kindsNamed(flag, word));
  const [chosen, omitted] = [only === undefined ? trialKinds : kindsIn('only', only), kindsIn('without', without)];
  const kinds = trialKinds.filter((kind) => chosen.includes(kind) && !omitted.includes(kind));
  if (kinds.every((kind) => kind === 'mix'))
    throw new UsageError('--only and --without leave no fault or field to try');
  return kinds;
}

function kindsNamed(flag: string, word: string): TrialKind[] {
  const faults = faultIds('explore', word);
  const names = trialKinds.map((kind) => faultName('explore', kind));
  return faults.length > 0 ? faults : [oneOf(flag, word, names) as TrialKind];
}

/** A run without findings says nothing about a fault that the user asked for and that never struck. */
function warnOfIdleFaults({ values, terminal }: ExploreCall, { faults }: ExploreReport): void {
  if (values.only === undefined || (values.replay ?? values.shard) !== undefined) return;
  for (const id of kindsOf(values).flatMap((kind) => faultIds('explore', kind)))
    if (!faults[id]) terminal.warn(`the fault "${faultName('explore', id)}" never struck`);
}

function replayCommand({ values, operands }: ExploreCall, plan: string): string {
  const changed = (['quiet-period', 'requeue-wait', 'timeout', 'output'] as const).filter(
    (flag) => values[flag] !== exploreFlags[flag].default,
  );
  const flags = ([...deployFlagNames, 'inherit-env', 'manifests', 'steps', ...changed] as const).flatMap((flag) =>
    [values[flag] ?? []].flat().flatMap((value) => [`--${flag}`, value]),
  );
  return ['orrery', 'explore', ...flags, '--replay', plan, '--', ...operands].map(quoted).join(' ');
}

function durationOf(flag: string, text: string): Milliseconds {
  const duration = parseDurationWithDays(text) ?? 0;
  if (duration >= 1 && duration <= durationMax) return duration;
  throw new UsageError(`--${flag} must be a duration from 1ms to 24h, such as 500ms or 10m, not "${text}"`);
}

function writeJunit(call: ExploreCall, report: ExploreReport): void {
  const file = call.values.junit;
  if (!file) return;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, junitOf(report, isStrict(call)));
}

/** Returns the path, unless that is the user's file of accepted findings. Shards may share the directory. */
function writeNewFindings({ values }: ExploreCall, report: ExploreReport): string | undefined {
  const file = join(values.output, `new-findings${values.shard ? `-${shardOf(values).index}` : ''}.txt`);
  if (values.accepted !== undefined && resolve(values.accepted) === resolve(file)) return undefined;
  writeFileSync(file, newFindingsText(report));
  return file;
}

function elapsed(): string {
  return formatDuration(Math.round(process.uptime()) * 1000);
}
