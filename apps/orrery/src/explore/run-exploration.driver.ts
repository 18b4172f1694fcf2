import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, constants } from 'node:os';
import { dirname } from 'node:path';
import { faultIds, faultName } from '@orrery/chaos';
import { UsageError } from '@orrery/cluster/basics';
import { ManifestError } from '@orrery/cluster/manifests';
import {
  Exploration,
  ExploreError,
  type ExploreReport,
  FindingFiles,
  junitOf,
  readPlan,
  readScenario,
  summaryOf,
  type TrialKind,
  trialKinds,
} from '@orrery/explore';
import { formatDuration, type Milliseconds, parseDuration, plain } from '@orrery/runtime';
import { releaseOptions } from '../cluster-options/release-options.ts';
import { ownCommand } from '../clusters/own-program.ts';
import type { Call } from '../command-line/command.ts';
import { listed, oneOf, wholeNumber } from '../command-line/option-values.ts';
import { quoted } from '../terminal/quoted.ts';
import { exploreFlags } from './explore-flags.ts';

type ExploreCall = Call<typeof exploreFlags>;

const durationMax: Milliseconds = 24 * 3_600_000;
/** Between two lines of progress in a log. */
const logInterval: Milliseconds = 15_000;

/** Exits with 1 for findings, and with 2 if the operator could not be explored. */
export async function runExploration(call: ExploreCall): Promise<void> {
  const { values, terminal } = call;
  try {
    const exploration = explorationOf(call);
    const { report } = exploration;
    if (values.junit) writeJunit(values.junit, report);
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      process.once(signal, () => {
        process.exitCode = 128 + constants.signals[signal];
        void exploration.stop();
      });
    }
    await exploration.run().finally(() => terminal.progress(''));
    if (values.junit) writeJunit(values.junit, report);
    const unconfirmed = report.trials.filter(({ status }) => status === 'unconfirmed');
    terminal.result(
      report,
      ...unconfirmed.map(({ name, headlines }) =>
        plain(`Did not repeat, or healed later: ${headlines.join('; ')} (${name})`),
      ),
      `${summaryOf(report)}, in ${elapsed()}`,
    );
    if (report.findings.length > 0) process.exitCode ??= 1;
    else warnOfIdleFaults(call, report);
  } catch (cause) {
    const isOfInput =
      cause instanceof ExploreError || cause instanceof ManifestError || (cause instanceof Error && 'syscall' in cause);
    throw isOfInput ? new UsageError(cause.message, { cause }) : cause;
  }
}

function explorationOf(call: ExploreCall): Exploration {
  const { values, operands, terminal } = call;
  const duration = (flag: 'budget' | 'quiet-period' | 'requeue-wait' | 'timeout') => durationOf(flag, values[flag]);
  const timing = {
    quietPeriod: duration('quiet-period'),
    requeueWait: duration('requeue-wait'),
    timeout: duration('timeout'),
  };
  const given = readScenario({
    command: operands,
    timing,
    manifests: values.manifests ?? [],
    stepsFile: values.steps,
  });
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
    seed: wholeNumber('seed', values.seed, 0, 2 ** 31),
    jobs: values.jobs === undefined ? Math.min(8, availableParallelism() + 1) : wholeNumber('jobs', values.jobs, 1, 64),
    budget: duration('budget'),
    failFast: values['fail-fast'],
    files: new FindingFiles(values.output, scenario, {
      replay: (plan) => replayCommand(call, plan),
      dashboard: (recording) => `orrery dashboard ${quoted(recording)}`,
    }),
    workerProgram: [ownCommand, 'explore-worker'],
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
function warnOfIdleFaults({ values, terminal }: ExploreCall, { faults, trials }: ExploreReport): void {
  if (values.replay !== undefined) {
    if (trials.at(-1)?.status === 'skipped') terminal.warn('the faults of the replayed plan never struck');
  } else if (values.only !== undefined) {
    for (const id of kindsOf(values).flatMap((kind) => faultIds('explore', kind)))
      if (!faults[id]) terminal.warn(`the fault "${faultName('explore', id)}" never struck`);
  }
}

function replayCommand({ values, operands }: ExploreCall, plan: string): string {
  const changed = (['quiet-period', 'requeue-wait', 'timeout', 'output'] as const).filter(
    (flag) => values[flag] !== exploreFlags[flag].default,
  );
  const flags = (['manifests', 'steps', ...changed] as const).flatMap((flag) =>
    [values[flag] ?? []].flat().flatMap((value) => [`--${flag}`, value]),
  );
  return ['orrery', 'explore', ...flags, '--replay', plan, '--', ...operands].map(quoted).join(' ');
}

function durationOf(flag: string, text: string): Milliseconds {
  const duration = parseDuration(text) ?? 0;
  if (duration >= 1 && duration <= durationMax) return duration;
  throw new UsageError(`--${flag} must be a duration from 1ms to 24h, such as 500ms or 10m, not "${text}"`);
}

function writeJunit(file: string, report: ExploreReport): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, junitOf(report));
}

function elapsed(): string {
  return formatDuration(Math.round(process.uptime()) * 1000);
}
