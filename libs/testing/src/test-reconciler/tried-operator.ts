import type { ApiObject, ResourceType } from '@orrery/api/objects';
import { type ApiWatcher, resourceName, type WatchOptions } from '@orrery/client';
import { type ControllerProblem, ControllerRuntime, problemText } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import type { AnsweredCall } from '../faults/api-call.ts';
import { FaultyProcess, type RequestFault } from '../faults/faulty-process.ts';
import { FaultyWatch } from '../faults/faulty-watch.ts';
import type { TestCluster } from '../test-cluster.ts';
import { staleness } from './fault-texts.ts';
import { injectionHint, instantiate, type OperatorVersion } from './operator-versions.ts';
import type { TrialRecord } from './trial-record.ts';

/** Problems that no further attempt mends. */
const headlines: Partial<Record<ControllerProblem['kind'], string>> = {
  mistake: 'the reconciler crashes',
  'no-rights': 'the controller lacks a right',
  'unknown-kind': 'the controller asks for a kind that does not exist',
  stuck: 'the reconciler does not return',
  circle: 'the reconciler writes in a circle',
};

interface Instance {
  readonly process: FaultyProcess;
  readonly runtime: ControllerRuntime;
  readonly watches: FaultyWatch[];
  readonly close: () => Promise<void>;
  hasStarted: boolean;
}

/** The operator in a trial, through all its lives: each has fresh reconcilers and caches. */
export class TriedOperator {
  /** Writes that have changed something in this step. */
  changeCount = 0;
  /** Its watches lose all events. */
  isBlind = false;
  /** The uids of the objects that it has created. */
  readonly created = new Set<string>();
  private instance: Instance | undefined;
  /** Of each resource's cache in this step. */
  private readonly delays = new Map<string, Milliseconds>();

  constructor(
    private version: OperatorVersion,
    private readonly cluster: TestCluster,
    private readonly record: TrialRecord,
    private readonly afterChange: () => Promise<void>,
  ) {}

  /** `waiting`: for the cluster. `working`: in a run that asks nothing of the cluster, which may wait for real I/O. */
  get state(): 'dead' | 'waiting' | 'working' | 'idle' {
    if (this.instance === undefined || this.instance.process.isDead) return 'dead';
    const { process, runtime, watches, hasStarted } = this.instance;
    if (process.pendingCount > 0 || watches.some(({ lags }) => lags)) return 'waiting';
    return hasStarted && runtime.idle() ? 'idle' : 'working';
  }

  /** The keys that wait for a retry. */
  get failures(): ControllerProblem[] {
    return this.instance?.runtime.failures() ?? [];
  }

  async start(): Promise<void> {
    await this.close();
    const { operator, close } = await instantiate(this.version);
    const { name, user, reconcilers, namespaces } = operator;
    const process = new FaultyProcess(await this.cluster.connect(name), {
      user,
      strikes: (fault, call) => this.strikes(fault, call),
      answered: (call) => this.answered(call),
    });
    const watches: FaultyWatch[] = [];
    const context = { host: process.host, api: this.withFaultyWatches(process, watches) };
    const runtime = new ControllerRuntime(context, { namespaces, onProblem: (problem) => this.met(problem) });
    const instance = { process, runtime, watches, close, hasStarted: false };
    this.instance = instance;
    for (const { make } of reconcilers) runtime.register(make);
    runtime.start().then(
      () => {
        instance.hasStarted = true;
      },
      (error: unknown) => process.isDead || this.record.find('the controller does not start', String(error), error),
    );
    // The reconciler's signal has to abort, or real timers of its own would outlive the test. The stop of a dead process never ends.
    process.host.death?.addEventListener('abort', () => void runtime.stop());
  }

  kill(): void {
    this.instance?.process.kill();
  }

  /** Kills it. A real `kill -9` would run no shutdown hooks, but it would free what its providers hold. */
  async close(): Promise<void> {
    const { instance } = this;
    this.kill();
    this.instance = undefined;
    await instance?.close();
  }

  /** Kills it; its next life is of that version. */
  replaceBy(version: OperatorVersion): void {
    this.kill();
    this.version = version;
  }

  retryFailures(): void {
    this.instance?.runtime.retryFailures();
  }

  beginStep(): void {
    this.changeCount = 0;
    this.delays.clear();
    for (const watch of this.instance?.watches ?? []) watch.forget();
  }

  endBlindness(): void {
    this.isBlind = false;
    for (const watch of this.instance?.watches ?? []) watch.expire();
  }

  repeatEvents(): void {
    for (const watch of this.instance?.watches ?? []) watch.repeat();
  }

  private withFaultyWatches({ api, host }: FaultyProcess, watches: FaultyWatch[]): ApiWatcher {
    const watch = async (type: ResourceType<ApiObject>, options: WatchOptions) => {
      const resource = resourceName(type);
      this.record.resources.set(resource, type);
      const faulty = new FaultyWatch(host, () => this.delayOf(resource));
      watches.push(faulty);
      return faulty.events(await api.watch(type, options));
    };
    return Object.create(api, { watch: { value: watch } }) as ApiWatcher;
  }

  private delayOf(resource: string): Milliseconds | 'missed' {
    if (this.isBlind) return 'missed';
    return this.delays.getOrInsertComputed(resource, () =>
      this.record.strikes('stale-cache', resource) ? staleness : 0,
    );
  }

  private strikes(fault: RequestFault, { text, change }: AnsweredCall): boolean {
    const needsChange = fault === 'kill-after-write' || fault === 'lost-answer';
    return (!needsChange || change !== undefined) && this.record.strikes(fault, text);
  }

  private async answered({ text, change, refusal, createdUid }: AnsweredCall): Promise<void> {
    if (refusal !== undefined) this.record.note('controller', `${text}: refused, ${refusal}`);
    if (change === undefined) return;
    if (createdUid !== undefined) this.created.add(createdUid);
    this.changeCount += 1;
    this.record.note('controller', `${text}: ${change}`);
    await this.afterChange();
  }

  private met(problem: ControllerProblem): void {
    const headline = headlines[problem.kind];
    const hint = problem.kind === 'mistake' ? injectionHint(this.version) : '';
    if (headline !== undefined) this.record.find(headline, problemText(problem) + hint, problem.error);
    else
      this.record.note(
        'controller',
        `${problem.subject} fails${problem.kind === 'terminal' ? ' for good' : ''}: ${problem.detail}`,
      );
  }
}
