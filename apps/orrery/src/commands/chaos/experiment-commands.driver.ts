import { once } from 'node:events';
import { accessSync, constants, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isRecord } from '@orrery/api/objects';
import {
  type Chaos,
  ChaosError,
  checkExperiment,
  Experiment,
  ExperimentController,
  type ExperimentResult,
  faultAliases,
  faultEffect,
  faultKinds,
  faultName,
  type Happening,
  type NamedExperiment,
  readyExperiment,
  readyExperiments,
  reportPage,
} from '@orrery/chaos';
import { UsageError } from '@orrery/cluster/basics';
import { documentsOf } from '@orrery/cluster/user-files';
import { saveRecording } from '@orrery/history';
import { type Clock, formatDuration, type Milliseconds, plain } from '@orrery/runtime';
import { stringify } from 'yaml';
import type { Call } from '../../command-line/command.ts';
import { table } from '../../terminal/table.ts';
import type { controllerFlags, experimentFlags, reachFlags } from './chaos-flags.ts';
import { asUsage, seedOf, withChaos } from './reach-cluster.driver.ts';
import { judgedRun, Verdicts } from './verdicts.driver.ts';

const fileBytesMax = 8 * 2 ** 20;

export function library({ operands: [name], terminal }: Call): void {
  if (name !== undefined) {
    const { group, version, kind } = Experiment;
    const object = { apiVersion: `${group}/${version}`, kind, ...asUsage(() => readyExperiment(name)) };
    terminal.result(object, stringify(object, { aliasDuplicateObjects: false, version: '1.1' }).trimEnd());
    return;
  }
  const experiments = readyExperiments();
  const kinds = Object.entries(faultKinds).map(([id, fields]) => {
    const name = faultName('chaos', id);
    return [id, { name, aliases: faultAliases(name), about: faultEffect(name), ...fields }] as const;
  });
  const faults = kinds.map(([, { name, about, takes, aliases }]) => [name, about, takes.join(' '), aliases.join(' ')]);
  const questions = Object.entries(experiments).map(([name, { question }]) => [name, question]);
  terminal.result(
    { faults: Object.fromEntries(kinds), experiments },
    table(['FAULT', 'WHAT HAPPENS', 'FIELDS', 'ALIASES'], faults, terminal.paint),
    '',
    table(['EXPERIMENT', 'QUESTION'], questions, terminal.paint),
  );
}

/** Runs the experiments of a file one after the other, also after one has failed. */
export function run(call: Call<typeof experimentFlags>): Promise<void> {
  const verdicts = new Verdicts('chaos run', call.values.junit);
  return verdicts.conclude(() => runAll(call, verdicts));
}

async function runAll(call: Call<typeof experimentFlags>, verdicts: Verdicts): Promise<undefined> {
  const {
    operands: [word = ''],
    values,
  } = call;
  const seed = seedOf(values.seed);
  const experiments = experimentsOf(word);
  // Before the run, which may take minutes.
  if (values.report !== undefined) {
    if (experiments.length > 1)
      throw new UsageError(`--report takes one Experiment, and ${word} has ${experiments.length}`);
    accessSync(dirname(values.report), constants.W_OK);
  }
  if (values.recording !== undefined) accessSync(dirname(values.recording), constants.W_OK);
  await withChaos(call, async (chaos, signal, history) => {
    // A cluster without a recorder fails here, and not after the run.
    if (values.recording !== undefined) await history.span();
    for (const { metadata, spec } of experiments) {
      const result = await runOne(
        chaos,
        { metadata, spec: { ...spec, seed: seed ?? spec.seed, strict: values.strict ?? spec.strict } },
        call,
        signal,
      );
      verdicts.add(judgedRun(result));
      if (signal.aborted) break;
    }
    if (values.recording === undefined) return;
    await saveRecording(history, values.recording);
    call.terminal.note(plain(`saved the cluster's history in ${values.recording}`));
  });
}

async function runOne(
  chaos: Chaos,
  experiment: NamedExperiment,
  { values, terminal }: Call<typeof experimentFlags>,
  signal: AbortSignal,
): Promise<ExperimentResult> {
  const listener = progressLines(chaos.cluster.host.clock, (line) => terminal.note(plain(line)));
  terminal.note(plain(experiment.spec.question));
  const result = await chaos.run(experiment, { signal, listener });
  for (const { claim, unanswered } of result.probes)
    if (unanswered) terminal.note(plain(`"${claim}" had no answer for ${formatDuration(unanswered)}`));
  const isPassed = result.verdict === 'Passed';
  terminal.result(
    result,
    `${terminal.paint(isPassed ? 'green' : 'red', result.verdict)}: ${plain(result.reason)}`,
    ...(result.problems ?? []).map((text) => `  ${plain(text)}`),
  );
  if (values.report !== undefined) writeFileSync(values.report, reportPage(result));
  return result;
}

/** Times count from the steady state, as in the report. What is noticed late keeps its place, and says when it began. */
function progressLines(clock: Clock, print: (line: string) => void): (happening: Happening) => void {
  let zero: Milliseconds | undefined;
  const seconds = (time: Milliseconds) => `${((time - (zero ?? time)) / 1_000).toFixed(1)}s`;
  return ({ at, text }) => {
    const now = zero === undefined ? at : clock.now();
    zero ??= at;
    print(`${seconds(now).padStart(7)}  ${text}${now - at >= 500 ? ` (since ${seconds(at)})` : ''}`);
  };
}

export function controller(call: Call<typeof controllerFlags>): Promise<void> {
  const { terminal } = call;
  return withChaos(call, async ({ cluster }, signal) => {
    const running = new ExperimentController(
      cluster,
      (name, { phase, reason }) =>
        terminal.result({ name, phase, reason }, plain(`${name}: ${phase}${reason ? `: ${reason}` : ''}`)),
      call.values['allow-commands'],
    );
    const stopped = once(signal, 'abort').then(() => running.stop());
    await running.start();
    terminal.note('waiting for Experiments; press Ctrl-C to stop');
    await stopped;
  });
}

export async function report(call: Call<typeof reachFlags>): Promise<void> {
  const [name = '', file = ''] = call.operands;
  const found = await withChaos(call, ({ cluster }) => cluster.api.get(Experiment, { namespace: '', name }));
  if (found === undefined) throw new ChaosError(`there is no Experiment "${name}"`);
  const { result, phase = 'waiting for orrery chaos controller', reason } = found.status ?? {};
  if (result === undefined) throw new ChaosError(`${name} has no report: it is ${phase}${reason ? `: ${reason}` : ''}`);
  writeFileSync(file, reportPage(result));
  call.terminal.result({ file, verdict: result.verdict }, plain(`${file}: ${result.verdict}`));
}

/** A word with a dot or a slash is a file. All its documents and the items of a `List` count, as with `kubectl apply`. */
export function experimentsOf(word: string, needsFaults = true): NamedExperiment[] {
  if (!/[./]/.test(word)) return [asUsage(() => readyExperiment(word))];
  const file = statSync(word, { throwIfNoEntry: false });
  if (!file)
    throw new UsageError(
      `${word} cannot be read: there is no such file; orrery chaos library lists the built-in experiments`,
    );
  if (file.size > fileBytesMax) throw new UsageError(`${word} is larger than ${fileBytesMax / 2 ** 20} MiB`);
  const objects = documentsOf(word).flatMap((one) =>
    isRecord(one) && one.kind === 'List' ? (one.items ?? []) : [one],
  );
  if (objects.length === 0) throw new UsageError(`${word} contains no Experiment`);
  return objects.map((object, index) =>
    asUsage(
      () => checkExperiment(object, needsFaults),
      objects.length > 1 ? `${word}, object ${index + 1}: ` : `${word}: `,
    ),
  );
}
