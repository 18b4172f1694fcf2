import { faultName, faultSpellings } from '@orrery/chaos';
import { checkOptionNames, DeclarationError } from '@orrery/controller';
import type { Operator, ReconcilerSource } from '@orrery/operator';
import { checkOptions, type OptionRule, type OptionRules, rule } from '@orrery/runtime';
import { keepMode, keepOpen } from '../cluster-keeper.driver.ts';
import { attachRecording, recordingDirectory } from '../failure-recordings.driver.ts';
import type { TestCluster } from '../test-cluster.ts';
import { calm, exactly, type FaultPlan } from '../trials/fault-plan.ts';
import { storyText } from '../trials/story.ts';
import { nameOf, namesIn, trialNamed } from './fault-choice.ts';
import { faultPlans, faultsAtRest, roundTrips, splitDrift } from './fault-plans.ts';
import { judgePlan, type Run } from './judge-plan.ts';
import { versionOf } from './operator-versions.ts';
import { type Fault, ReconcilerBugError, type ReconcilerReport, type ReconcilerTest } from './reconciler-test.ts';
import { otherVersions } from './round-trip.ts';
import { runTrial, type TriedVersions } from './trial.ts';
import { failingKeyHeadline, type TrialRecord } from './trial-record.ts';

/** The work of `testReconciler`. */
export async function searchBugs(
  subject: ReconcilerSource | Operator,
  test: ReconcilerTest,
): Promise<ReconcilerReport> {
  checkTest(test);
  const earlier = test.upgrade && versionOf(test.upgrade.from, test.upgrade);
  return new BugSearch({ current: versionOf(subject, test), earlier }, test).search();
}

const failingKey = 'failing-key';

class BugSearch {
  private readonly faults: Partial<Record<Fault, number>> = {};
  private readonly struckNames = new Set<string>();
  private readonly warnings: string[] = [];
  private readonly keep = keepMode();
  private readonly seed: number;
  private readonly operator: Operator;
  private readonly run: Run = (plan, options) => runTrial(this.versions, this.test, plan, options);

  constructor(
    private readonly versions: TriedVersions,
    private readonly test: ReconcilerTest,
  ) {
    this.seed = test.seed ?? 1;
    this.operator = versions.current.operator;
  }

  async search(): Promise<ReconcilerReport> {
    const { replay } = this.test;
    const plans = this.plansAfter(await this.mustPass(calm));
    for (const plan of plans) await this.mustPass(plan);
    if (replay === undefined) this.warnOfIdleFaults();
    else if (plans.length > 0 && Object.keys(this.faults).length === 0)
      this.warn(`the faults of the replayed trial "${replay}" never struck, or were left out`);
    return { trials: [calm, ...plans].map(({ name }) => name), faults: this.faults, warnings: this.warnings };
  }

  /** A passing test says nothing about a fault that it asks for and that never struck. */
  private warnOfIdleFaults(): void {
    const { failOn, without } = this.test;
    for (const spelling of new Set(failOn)) {
      const names = namesIn([spelling]).filter((name) => !namesIn(without).includes(name));
      if (names.length > 0 && !names.some((name) => this.struckNames.has(name)))
        this.warn(`the fault "${spelling}" in failOn never struck, or was left out`);
    }
  }

  private plansAfter({ resources, offered }: TrialRecord): FaultPlan[] {
    const { mixes = 3, replay } = this.test;
    const plans = [
      ...(otherVersions(this.operator).length > 0 ? [roundTrips] : []),
      ...faultPlans([...resources.keys()].sort(), offered, this.seed, mixes),
    ].flatMap((plan) => splitDrift(plan, replay));
    if (replay === undefined) return plans;
    const names = [calm, ...plans].map(({ name }) => name);
    if (names.includes(trialNamed(replay))) return plans.filter(({ name }) => name === trialNamed(replay));
    throw new DeclarationError(`there is no trial "${replay}" to replay; there are ${names.join(', ')}`);
  }

  private async mustPass(plan: FaultPlan): Promise<TrialRecord> {
    const record = await this.judge(plan);
    if (record.finding === undefined) return record;
    const { keep } = this;
    const bug = bugOf(this.operator, record, this.test, plan.name);
    const directory = recordingDirectory(this.test.recordingDirectory);
    const inspect = async (cluster: TestCluster): Promise<void> => {
      if (directory) await attachRecording(bug, directory, (file) => cluster.saveRecording(file));
      if (keep) await keepOpen(cluster.kubeconfig ?? '', bug.message);
    };
    // Only now is it known which trial is worth a look: it runs once more.
    if (keep || directory) await this.run(exactly('kept', record.struck), { https: keep !== undefined, inspect });
    throw bug;
  }

  private warn(warning: string): void {
    this.warnings.push(warning);
    process.emitWarning(warning, 'FaultWarning');
  }

  private async judge(plan: FaultPlan): Promise<TrialRecord> {
    const record = await judgePlan(plan, this.run);
    for (const { fault } of record.struck) this.faults[fault] = (this.faults[fault] ?? 0) + 1;
    for (const chance of record.struck) this.struckNames.add(nameOf(chance));
    return record;
  }
}

function bugOf(
  { reconcilers }: Operator,
  { finding, lines, struck }: TrialRecord,
  { seed = 1, without }: ReconcilerTest,
  replay: string,
): Error {
  const faults = [...new Set(struck.map(({ fault }) => fault))];
  const names = reconcilers.map(({ settings }) => settings.name).join(', ');
  const named = (id: string) => faultName('testReconciler', id);
  const circumstances = faults.length === 0 ? 'without any fault' : `after ${faults.map(named).join(' and ')}`;
  const isLeftOver = faults.length === 0 && replay !== calm.name;
  // Unlike a crash or a stale cache, these may be what a reconciler is not meant to handle.
  const optional =
    finding?.headline === failingKeyHeadline
      ? failingKey
      : faults.find((fault) => fault === roundTrips.name || faultsAtRest.includes(fault));
  const leftOut = [...(without ?? []), optional].map((name) => `'${name}'`).join(', ');
  const story = storyText(
    `${names}: ${finding?.headline}, ${circumstances}`,
    lines,
    finding?.detail,
    isLeftOver && 'An earlier trial has passed the same steps: reset in "setUp" what lives outside of the cluster.',
    optional !== undefined && `If that is intended, add to the test: without: [${leftOut}]`,
    `To replay it, add to the test: seed: ${seed}, replay: '${named(replay)}'`,
  );
  const options = finding?.cause === undefined ? undefined : { cause: finding.cause };
  return new ReconcilerBugError(story, faults, { seed, replay }, options);
}

const anyList = rule.array(rule.any);
const injectionRules = { imports: anyList, providers: anyList, overrides: anyList, nest: rule.any };

function checkTest(test: ReconcilerTest): void {
  const list = rule.array(rule.oneOf([...faultSpellings('testReconciler'), failingKey]));
  const faults: OptionRule = (value, path) => list(value ?? [], path);
  const rules: OptionRules<ReconcilerTest> = {
    steps: rule.any,
    always: rule.function,
    setUp: rule.function,
    seed: rule.that('a number', Number.isFinite),
    mixes: rule.integer(0),
    replay: rule.any,
    failOn: faults,
    without: faults,
    patience: rule.duration(),
    recordingDirectory: rule.string,
    cluster: rule.any,
    upgrade: rule.any,
    ...injectionRules,
  };
  checkOptions('testReconciler', test ?? {}, rules, DeclarationError);
  checkSteps('testReconciler', test?.steps);
  if (test.upgrade === undefined) return;
  const subject = '"upgrade" of testReconciler';
  checkOptions(
    subject,
    test.upgrade,
    { from: rule.any, steps: rule.any, check: rule.function, ...injectionRules },
    DeclarationError,
  );
  if (!test.upgrade.from || !test.upgrade.check)
    throw new DeclarationError(`${subject} needs "from", "steps" and "check"`);
  checkSteps(subject, test.upgrade.steps);
}

function checkSteps(subject: string, steps: ReconcilerTest['steps']): void {
  const isStep = (step: unknown) => typeof Reflect.get(Object(step), 'act') === 'function';
  if (!Array.isArray(steps) || steps.length === 0 || !steps.every(isStep)) {
    throw new DeclarationError(`${subject} needs steps: [{ name, act: (api) => …, check: (api) => … }]`);
  }
  for (const step of steps) checkOptionNames(`the step "${step.name}"`, step, ['name', 'act', 'check']);
}
