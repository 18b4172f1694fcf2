import { isDeepStrictEqual } from 'node:util';
import { storyText } from '@orrery/testing/trials';
import { type Diagnosis, diagnose } from '../baseline/diagnosis.ts';
import { Noise } from '../baseline/noise.ts';
import { pendingPods } from '../baseline/pending-pods.ts';
import { type Expectation, expectationsOf, type ObservedStep } from '../plans/calm-runs.ts';
import type { GeneratedUpdate, Situation, TrialPlan } from '../plans/trial-plan.ts';
import { ExploreError, hasRealOperands, type Scenario } from '../scenario/scenario.ts';
import { type Baseline, baselineOf } from '../state/comparison.ts';
import type { TrialOrder, TrialOutcome } from '../trial/trial-order.ts';

export interface Run {
  readonly plan: TrialPlan;
  readonly outcome: TrialOutcome;
}

/** What the search does for a course. Its promises reject when the search ends. */
export interface CourseRunner {
  /** Of the cluster before the first step. */
  readonly snapshot: Uint8Array;
  isParallel(): boolean;
  run(order: Omit<TrialOrder, 'seed'>): Promise<TrialOutcome>;
  /** Reports the runs, and confirms their findings. */
  enter(...runs: Run[]): Promise<void>;
  knownHeadlines(): readonly string[];
  note(text: string): void;
}

export const baselineRunCount = 3;

/** These depend on a race, which a rerun on a fresh cluster might not repeat, or on how long the operator has run. */
const faultsForFreshClusters = ['recreate', 'restart', 'lost-node'];
/** They leave other users' objects behind, and may have deleted the sample. */
const lastSituationsOfCluster: readonly (Situation | undefined)[] = ['rival', 'bystanders'];

/** A list of steps with its baseline: the user's, or those of a generated update. Trials may begin after its first calm run. */
export class Course {
  diagnosis: Diagnosis = { doubts: [], warnings: [], cures: [] };
  pending: readonly string[] = [];
  private readonly noise: Noise;
  private readonly runs: Run[] = [];
  private readonly started: Promise<void>[] = [];
  private enteredCount = 0;
  private completion: Promise<boolean> | undefined;
  private expectations: Expectation[] | undefined;
  private initial: Baseline | undefined;

  /** `known` are the headlines that every trial would have. */
  constructor(
    readonly scenario: Scenario,
    readonly update: GeneratedUpdate | undefined,
    private readonly runner: CourseRunner,
    public known: readonly string[] = [],
  ) {
    this.noise = new Noise(runner.note);
  }

  /** The first calm run. */
  get calm(): readonly ObservedStep[] {
    return this.runs[0]?.outcome.observed ?? [];
  }

  /** Resolves when trials can begin; false if findings show that the operator fails without any fault. Throws `ExploreError`. */
  async begin(): Promise<boolean> {
    await Promise.race(this.start(this.runner.isParallel() ? baselineRunCount : 1));
    const { findings = [] } = this.runs[0]?.outcome ?? {};
    if (findings.some(({ isDenial }) => isDenial) && !this.calm.some(({ writes }) => writes.length > 0)) {
      await this.enter();
      return false;
    }
    this.learn();
    if (findings.length + this.diagnosis.warnings.length + this.pending.length > 0) return this.complete();
    await this.enter();
    return true;
  }

  /** As `begin`, with all calm runs. */
  complete(): Promise<boolean> {
    this.completion ??= this.runAll();
    return this.completion;
  }

  /** `isFirstTry`: it need not have a fresh cluster. */
  async run(plan: TrialPlan, waitFactor = 1, isFirstTry = false): Promise<TrialOutcome> {
    // They compare a trial with itself, and need to know what is random.
    if (plan.screening || plan.situation || plan.field) await this.complete();
    return this.noise.run(plan, async (one, masked) => {
      const once = () => this.runOnce(one, masked, one === plan ? waitFactor : 1, one === plan && isFirstTry);
      const { expectations } = this;
      const outcome = await once();
      if (one.isCalm || outcome.findings.length + outcome.noise.length === 0) return outcome;
      await this.complete();
      return isDeepStrictEqual(expectations, this.expectations) ? outcome : once();
    });
  }

  private start(count: number): Promise<void>[] {
    const { started, update, scenario } = this;
    while (started.length < count) {
      const name = `calm ${started.length + 1}${update ? ` of "${update.steps[0]?.name}"` : ''}`;
      const plan = { name, from: 0, to: scenario.steps.length - 1, chances: [], update, isCalm: true };
      started.push(this.run(plan).then((outcome) => void this.runs.push({ plan, outcome })));
    }
    return started;
  }

  private async runAll(): Promise<boolean> {
    // A finding is saved even if the search ends before the other runs do.
    await Promise.all(this.start(baselineRunCount)).finally(() => this.enter());
    const seen = this.runs.flatMap(({ outcome }) => outcome.findings.map(({ headline }) => headline));
    const confirmed = this.runner.knownHeadlines().filter((headline) => seen.includes(headline));
    const failed = this.runs.find((run) => !this.isWhole(run))?.outcome;
    if (failed && confirmed.length === 0) {
      const { headline, detail } = failed.findings.at(-1) ?? {};
      const advice = 'An operator that is only slow needs a longer --requeue-wait or --timeout.';
      throw new ExploreError(
        storyText(`a baseline run has failed, but not each time: ${headline}`, failed.lines, detail, advice),
      );
    }
    this.known = [...this.known, ...confirmed];
    this.learn();
    return !failed;
  }

  private enter(): Promise<void> {
    const added = this.runs.slice(this.enteredCount);
    this.enteredCount = this.runs.length;
    return this.runner.enter(...added);
  }

  private isWhole({ outcome }: Run): boolean {
    return outcome.observed.length === this.scenario.steps.length;
  }

  private learn(): void {
    const outcomes = this.runs.filter((run) => this.isWhole(run)).map(({ outcome }) => outcome);
    const runs = outcomes.map(({ observed }) => observed);
    this.diagnosis = diagnose(this.scenario, runs);
    this.pending = pendingPods(this.scenario, runs);
    this.expectations = expectationsOf(runs).map((one, step) => ({ ...one, doubt: this.diagnosis.doubts[step] }));
    this.initial = baselineOf(outcomes.flatMap(({ initial }) => initial ?? []));
  }

  private runOnce(plan: TrialPlan, masked: readonly string[], waitFactor: number, isFirstTry: boolean) {
    const { scenario, runner, initial, known } = this;
    const timing = { ...scenario.timing, requeueWait: scenario.timing.requeueWait * waitFactor };
    const hasOperands = hasRealOperands(scenario);
    const from = hasOperands ? 0 : plan.from;
    const has = (faults: readonly string[]) => plan.chances.some(({ fault }) => faults.includes(fault));
    const isPlain = !plan.isCalm && !hasOperands && !this.diagnosis.doubts.includes('stuck');
    return runner.run({
      scenario: { ...scenario, timing, ignore: [...scenario.ignore, ...masked], installation: [] },
      plan: { ...plan, from },
      snapshot: this.calm[from - 1]?.snapshot ?? runner.snapshot,
      expectations: plan.isCalm ? undefined : this.expectations,
      initial,
      known,
      mayReuse: isPlain && isFirstTry && plan.chances.length <= 1 && !has(faultsForFreshClusters),
      mayKeep: isPlain && !has(['lost-node']) && !lastSituationsOfCluster.includes(plan.situation?.kind),
    });
  }
}
