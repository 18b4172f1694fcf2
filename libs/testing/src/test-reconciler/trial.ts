import type { ApiObject } from '@orrery/api/objects';
import { type ApiClient, resourceName } from '@orrery/client';
import { problemText } from '@orrery/controller';
import { inMilliseconds, type Milliseconds, SystemTimers } from '@orrery/runtime';
import { assembleCluster } from '../start-cluster.ts';
import type { TestCluster } from '../test-cluster.ts';
import type { FaultPlan } from '../trials/fault-plan.ts';
import { changesOfIdleRestart } from '../trials/idle-faults.ts';
import { Disturbances } from './disturbances.ts';
import { namesIn } from './fault-choice.ts';
import { deleteNamespaces } from './namespace-deletion.ts';
import { instantiate, type OperatorVersion } from './operator-versions.ts';
import { pendingClaimsHint } from './pending-claims.ts';
import type { ReconcilerTest, ReconcilerUpgrade, Step } from './reconciler-test.ts';
import { areRegenerated, hasConstantChange } from './regeneration.ts';
import { lossInRoundTrip, type OtherVersion, otherVersions } from './round-trip.ts';
import { failingKeyHeadline, TrialRecord } from './trial-record.ts';
import { TriedOperator } from './tried-operator.ts';

/** A controller is at rest when nothing has happened for so long. */
const quietTime: Milliseconds = 2000;
const tick: Milliseconds = 250;
/** Real time for each tick in which a run waits for something outside of the cluster, such as a server of the test. */
const realTick: Milliseconds = 5;
/** Between two steps in haste: the controller has begun, and is not done. */
const hastyPause: Milliseconds = 1;
/** A step that goes beyond either does not come to rest. */
const restTimeout: Milliseconds = 300_000;
const changesMax = 1000;

/** The operator under test, and the one that it replaces in a test of an upgrade. */
export interface TriedVersions {
  readonly current: OperatorVersion;
  readonly earlier: OperatorVersion | undefined;
}

export interface TrialOptions {
  readonly https?: boolean;
  /** Gets the cluster before it closes. */
  inspect?(cluster: TestCluster): Promise<void>;
  /** In these steps the faults at rest strike before `check` and `always` have seen anything, this long after `act`. */
  readonly unobserved?: ReadonlyMap<number, Milliseconds>;
}

/** Lives through the test's steps once, in a cluster of its own, with the faults of `plan`. */
export async function runTrial(
  versions: TriedVersions,
  test: ReconcilerTest,
  plan: FaultPlan,
  { https = false, inspect, unobserved }: TrialOptions = {},
): Promise<TrialRecord> {
  const { settings } = test.cluster ?? {};
  const apiserver = { deletesDefaultNamespace: true, ...settings?.apiserver };
  const options = { ...test.cluster, settings: { ...settings, apiserver }, seed: test.seed, https };
  const cluster = await assembleCluster({ ...options, time: 'virtual', storage: 'orrery' }, undefined);
  const closers: (() => Promise<void>)[] = [];
  const install = async (version: OperatorVersion): Promise<void> => {
    // Its webhooks outlive each life of its reconcilers.
    const { operator, close } = await instantiate(
      version.operator.webhooks.length > 0 ? version : { ...version, injection: undefined },
    );
    closers.push(close);
    await cluster.install(operator);
  };
  try {
    await install(versions.earlier ?? versions.current);
    await test.setUp?.(cluster);
    const record = new TrialRecord(plan, namesIn(test.without), cluster.time);
    await new Trial(versions, test, cluster, record, unobserved).run(install);
    await inspect?.(cluster);
    return record;
  } finally {
    await cluster.close();
    for (const close of closers) await close();
  }
}

class Trial {
  private readonly operator: TriedOperator;
  private readonly disturbances: Disturbances;
  private readonly versions: readonly OtherVersion[];
  /** The controller has not been given the time to deal with the last step. */
  private isBehind = false;
  /** Somebody else may have broken what `always` demands, and the controller is repairing it. */
  private isDisturbed = false;
  /** No step can follow the deletion of a namespace. */
  private hasEnded = false;

  constructor(
    private readonly tried: TriedVersions,
    private readonly test: ReconcilerTest,
    private readonly cluster: TestCluster,
    private readonly record: TrialRecord,
    private readonly unobserved: TrialOptions['unobserved'],
  ) {
    const { operator } = tried.current;
    this.operator = new TriedOperator(tried.earlier ?? tried.current, cluster, record, () => this.afterChange());
    const kinds = operator.reconcilers.flatMap(({ settings }) => settings.for ?? []);
    this.disturbances = new Disturbances({
      cluster,
      test,
      record,
      kinds,
      created: this.operator.created,
      rest: () => this.rest(),
    });
    this.versions = otherVersions(operator);
  }

  async run(install: (version: OperatorVersion) => Promise<void>): Promise<void> {
    const { upgrade, steps, without } = this.test;
    try {
      await this.rest(0);
      const all = upgrade ? [await this.prepareUpgrade(upgrade, install), ...steps] : steps;
      for (const [index, step] of all.entries()) {
        if (this.goesOn) await this.take(step, index, index === all.length - 1);
      }
      if (this.goesOn && !without?.includes('failing-key')) await this.findFailingKey();
    } finally {
      await this.operator.close();
    }
  }

  /** Takes the earlier version through its steps, and returns the step that replaces it. */
  private async prepareUpgrade(
    upgrade: ReconcilerUpgrade,
    install: (version: OperatorVersion) => Promise<void>,
  ): Promise<Step> {
    const { operator, record, tried } = this;
    // `always` is about the current version.
    this.isDisturbed = true;
    for (const step of upgrade.steps) {
      if (this.goesOn) await this.act(step);
      await this.check(step);
    }
    operator.replaceBy(tried.current);
    if (this.goesOn) await install(tried.current);
    record.resources.clear();
    return { name: 'upgrade', act: () => undefined, check: (...given) => upgrade.check(...given) };
  }

  /** Injected faults leave keys in backoff, and a reconciler may throw while it waits, so they are retried for as long as a check would be. */
  private async findFailingKey(): Promise<void> {
    const { operator, record } = this;
    record.isOver = true;
    const hasNone = () => {
      operator.retryFailures();
      return operator.failures.length === 0;
    };
    if (hasNone()) return;
    await this.check({ name: 'no key fails', check: hasNone });
    const [problem] = operator.failures;
    if (problem) record.finding = { headline: failingKeyHeadline, detail: problemText(problem), cause: problem.error };
  }

  private get goesOn(): boolean {
    return this.record.finding === undefined && !this.hasEnded;
  }

  private async take(step: Step, index: number, isLast: boolean): Promise<void> {
    const { record, operator } = this;
    this.isDisturbed = this.unobserved?.has(index) ?? false;
    record.beginStep();
    operator.beginStep();
    if (record.strikes('downtime')) operator.kill();
    const isMissed = !isLast && record.strikes('missed-states');
    operator.isBlind ||= isMissed;
    await this.act(step);
    this.isBehind = true;
    if (isMissed) return this.cluster.time.advance(tick);
    operator.endBlindness();
    if (!isLast && record.strikes('haste')) return this.cluster.time.advance(hastyPause);
    await this.firstCheck(step, index);
    if (record.strikes('repeated-events')) {
      operator.repeatEvents();
      await this.check(step);
    }
    await this.roundTrips();
    await this.restart(step);
    await this.disturb(step);
    await this.deleteNamespaces();
  }

  /** Offered once, after the first step that leaves objects: later steps may delete them all. It ends the trial. */
  private async deleteNamespaces(): Promise<void> {
    const { disturbances, record } = this;
    if (!disturbances.hasAllControllers || record.offered.has('delete-namespace')) return;
    this.isDisturbed = true;
    const reconciled = () => disturbances.reconciled();
    this.hasEnded = await deleteNamespaces(disturbances.trial, this.tried.current.operator, reconciled);
    this.isDisturbed = this.hasEnded;
  }

  private async firstCheck(step: Step, index: number): Promise<void> {
    const { time } = this.cluster;
    const begunAt = time.monotonic();
    const delay = this.unobserved?.get(index);
    if (delay !== undefined) {
      await this.rest();
      await time.advance(Math.max(0, begunAt + delay - time.monotonic()));
      await this.disturbUnobserved();
    }
    await this.check(step);
    this.isDisturbed = false;
    this.record.checkTimes.set(index, time.monotonic() - begunAt);
  }

  /** A check that only compares with what it saw first would accept any damage, so the objects are compared here. */
  private async disturbUnobserved(): Promise<void> {
    const { disturbances, record } = this;
    for await (const { fault, target, strike, edit } of disturbances.offers()) {
      if (!record.strikes(fault, target)) continue;
      const destroy = edit?.deleteInstead ?? strike;
      const first = await disturbances.children();
      const second = await this.regenerate(first, destroy);
      const added = second.filter(({ metadata }) => !first.some((old) => old.metadata.uid === metadata.uid));
      if (edit && !added.some(edit.isGeneratedIn)) return record.find('the edited value is not generated', target);
      if (!this.goesOn || fault === 'lost-pod' || fault === 'lost-node') continue;
      const third = await this.regenerate(second, destroy);
      if (hasConstantChange(first, second, third)) record.find('the new value is not generated', target);
    }
  }

  /** Returns the controller's objects once they are all back. */
  private async regenerate(before: readonly ApiObject[], destroy: () => Promise<unknown>): Promise<ApiObject[]> {
    const { disturbances } = this;
    await destroy();
    await this.check({ name: 'regenerate', check: async () => areRegenerated(before, await disturbances.children()) });
    return disturbances.children();
  }

  private async disturb(step: Step): Promise<void> {
    for await (const { fault, target, strike } of this.disturbances.offers()) {
      if (!this.record.strikes(fault, target)) continue;
      this.isDisturbed = true;
      await strike();
      await this.check(step);
      this.isDisturbed = false;
    }
  }

  private async roundTrips(): Promise<void> {
    const { cluster, record } = this;
    for (const version of this.versions) {
      if (!record.strikes('round-trip', `${resourceName(version.other)} as ${version.other.version}`)) continue;
      const loss = await cluster.settle(lossInRoundTrip(cluster.api, version));
      if (loss !== undefined) record.find(`an update through ${version.other.version} loses data`, loss);
    }
  }

  private async act(step: Step): Promise<void> {
    this.record.note('test', step.name);
    const attempt = () => this.cluster.settle(this.failureOf(async (api) => void (await step.act(api, this.cluster))));
    let failure = await attempt();
    if (failure !== undefined && this.isBehind) {
      this.operator.endBlindness();
      await this.rest();
      this.record.note('test', `${step.name}, once more now that the controller has caught up`);
      failure = await attempt();
    }
    if (failure !== undefined) this.record.find(`the step "${step.name}" fails`, failure.message, failure);
  }

  private async check(step: Omit<Step, 'act'>): Promise<void> {
    const { time } = this.cluster;
    let left = inMilliseconds(this.test.patience ?? '1m');
    for (let pause = quietTime; this.goesOn; pause *= 2) {
      await this.rest();
      const failure = await this.cluster.settle(this.failureOf((api) => step.check?.(api, this.cluster)));
      if (failure === undefined) return;
      if (left <= 0) {
        const detail = failure.message + (await pendingClaimsHint(this.cluster));
        return this.record.find(`the check of "${step.name}" does not hold`, detail, failure);
      }
      await time.advance(Math.min(pause, left));
      left -= pause;
    }
  }

  private async restart(step: Step): Promise<void> {
    const { operator, record } = this;
    const changeCount = await changesOfIdleRestart(async () => {
      if (!record.strikes('restart')) return undefined;
      const before = operator.changeCount;
      operator.kill();
      await this.check(step);
      return operator.changeCount - before || undefined;
    });
    if (changeCount === undefined) return;
    record.find(
      'each restart changes objects',
      'A run on an unchanged world should write nothing new: derive values from the object, or read them back.',
    );
  }

  /** Lets time pass until the controller is at rest, and starts it whenever it is dead. */
  private async rest(quiet = quietTime): Promise<void> {
    const { operator, record } = this;
    const { time } = this.cluster;
    const deadline = time.monotonic() + restTimeout;
    this.isBehind = false;
    while (this.goesOn) {
      if (operator.state === 'dead') await operator.start();
      await time.advance(tick);
      if (operator.state === 'working') await new SystemTimers().sleep(realTick);
      if (operator.state === 'idle' && time.monotonic() - record.lastAt >= quiet) return;
      if (time.monotonic() > deadline) this.findNoRest();
    }
  }

  private async afterChange(): Promise<void> {
    if (this.operator.changeCount > changesMax) this.findNoRest();
    const failure = await this.failureOf((api) => this.isDisturbed || this.test.always?.(api));
    if (failure !== undefined) this.record.find('"always" does not hold', failure.message, failure);
    if (!this.goesOn) this.operator.kill();
  }

  private findNoRest(): void {
    this.record.find(
      'the controller does not come to rest',
      `It has made ${this.operator.changeCount} changes since the last step, and goes on.`,
    );
  }

  private async failureOf(work: (api: ApiClient) => unknown): Promise<Error | undefined> {
    try {
      return (await work(this.cluster.api)) === false ? new Error('It returned false.') : undefined;
    } catch (error) {
      return error instanceof Error ? error : new Error(String(error));
    }
  }
}
