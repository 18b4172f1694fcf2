import { checkOptionNames, DeclarationError } from '@orrery/controller';
import { defineOperator, type Operator, type ReconcilerSource } from '@orrery/operator';
import { parseDuration } from '@orrery/runtime';
import { keepMode, keepOpen } from '../cluster-keeper.driver.ts';
import { attachRecording, recordingDirectory } from '../failure-recordings.driver.ts';
import type { TestCluster } from '../test-cluster.ts';
import { calm, exactly, type FaultPlan } from '../trials/fault-plan.ts';
import { shrink } from '../trials/shrink.ts';
import { storyText } from '../trials/story.ts';
import { faultPlans, mixRates, roundTrips } from './fault-plans.ts';
import { type Fault, ReconcilerBugError, type ReconcilerReport, type ReconcilerTest } from './reconciler-test.ts';
import { otherVersions } from './round-trip.ts';
import { runTrial } from './trial.ts';
import type { TrialRecord } from './trial-record.ts';

/** Trials that are spent on making a story shorter. */
const shrinkTrialsMax = 30;

type Run = (plan: FaultPlan) => Promise<TrialRecord>;

/** The work of `testReconciler`. */
export async function searchBugs(
  subject: ReconcilerSource | Operator,
  test: ReconcilerTest,
): Promise<ReconcilerReport> {
  checkTest(test);
  const isOperator = typeof subject === 'object' && 'reconcilers' in subject;
  const operator = isOperator ? subject : defineOperator({ name: 'tested-operator', reconcilers: [subject] });
  const { seed = 1, mixes = 3, replay } = test;
  const run: Run = (plan) => runTrial(operator, test, plan);
  const keep = keepMode();
  const directory = recordingDirectory(test.recordingDirectory);
  const trials: string[] = [];
  const faults: Partial<Record<Fault, number>> = {};
  const pass: Run = async (plan) => {
    const record = await run(plan);
    if (record.finding !== undefined) {
      const shortest = await shrunk(record, run);
      const bug = bugOf(operator, shortest, seed, plan.name);
      const inspect = async (cluster: TestCluster): Promise<void> => {
        if (directory) await attachRecording(bug, directory, (file) => cluster.saveRecording(file));
        if (keep) await keepOpen(cluster.kubeconfig ?? '', bug.message);
      };
      // Only now is it known which trial is worth a look: it runs once more.
      if (keep || directory)
        await runTrial(operator, test, exactly('kept', shortest.struck), { https: keep !== undefined, inspect });
      throw bug;
    }
    trials.push(plan.name);
    for (const { fault } of record.struck) faults[fault] = (faults[fault] ?? 0) + 1;
    return record;
  };

  const { resources, offered } = await pass(calm);
  const hasVersions = otherVersions(operator).length > 0;
  const plans = [
    ...(hasVersions ? [roundTrips] : []),
    ...faultPlans([...resources.keys()].sort(), offered, seed, mixes),
  ];
  const names = [calm, ...plans].map(({ name }) => name);
  if (replay !== undefined && !names.includes(replay)) {
    throw new DeclarationError(`there is no trial "${replay}" to replay; there are ${names.join(', ')}`);
  }
  for (const plan of plans) if (replay === undefined || replay === plan.name) await pass(plan);
  return { trials, faults };
}

function shrunk(first: TrialRecord, run: Run): Promise<TrialRecord> {
  return shrink(first, {
    trialsMax: shrinkTrialsMax,
    partsOf: ({ struck }) => struck,
    async retry(chances) {
      const record = await run(exactly('shrinking', chances));
      return record.finding?.headline === first.finding?.headline ? record : undefined;
    },
  });
}

function bugOf(
  { reconcilers }: Operator,
  { finding, lines, struck }: TrialRecord,
  seed: number,
  replay: string,
): Error {
  const faults = [...new Set(struck.map(({ fault }) => fault))];
  const names = reconcilers.map(({ settings }) => settings.name).join(', ');
  const circumstances = faults.length === 0 ? 'without any fault' : `after ${faults.join(' and ')}`;
  const isLeftOver = faults.length === 0 && replay !== calm.name;
  const story = storyText(
    `${names}: ${finding?.headline}, ${circumstances}`,
    lines,
    finding?.detail,
    isLeftOver && 'An earlier trial has passed the same steps: reset in "setUp" what lives outside of the cluster.',
    `To replay it, add to the test: seed: ${seed}, replay: '${replay}'`,
  );
  const options = finding?.cause === undefined ? undefined : { cause: finding.cause };
  return new ReconcilerBugError(story, faults, { seed, replay }, options);
}

function checkTest(test: ReconcilerTest): void {
  const known = [
    'steps',
    'always',
    'setUp',
    'seed',
    'mixes',
    'replay',
    'without',
    'patience',
    'recordingDirectory',
    'cluster',
  ];
  checkOptionNames('testReconciler', test ?? {}, known);
  const isStep = (step: unknown) => typeof Reflect.get(Object(step), 'act') === 'function';
  if (!Array.isArray(test?.steps) || test.steps.length === 0 || !test.steps.every(isStep)) {
    throw new DeclarationError('testReconciler needs steps: [{ name, act: (api) => …, check: (api) => … }]');
  }
  for (const step of test.steps) checkOptionNames(`the step "${step.name}"`, step, ['name', 'act', 'check']);
  const unknown = test.without?.find((fault) => !Object.hasOwn(mixRates, fault));
  if (unknown !== undefined)
    throw new DeclarationError(`there is no fault "${unknown}"; there are ${Object.keys(mixRates).join(', ')}`);
  if (test.patience !== undefined && parseDuration(String(test.patience)) === undefined) {
    throw new DeclarationError(`patience is a duration such as "10m", not ${JSON.stringify(test.patience)}`);
  }
}
