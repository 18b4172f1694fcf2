import { type ApiObject, keyText, type ObjectKey, type ResourceType } from '@orrery/api/objects';
import { type Informer, type Informers, kindFactsOf, type RegistryEvent, resourceName } from '@orrery/client';
import { ConditionNotMetError, errorMessage, type Milliseconds, type VirtualTime } from '@orrery/runtime';
import { ObjectCopies } from '../object-copies.ts';
import type { TestDiagnosis } from '../test-diagnosis.ts';
import { RealWaits, type Trigger } from './real-waits.ts';
import { VirtualWaits } from './virtual-waits.ts';
import { type WaitDiagnosis, waitDiagnosis } from './wait-diagnosis.ts';
import { section, waitReport } from './wait-report.ts';

/** Options of `waitFor`, `waitForAll` and `waitForLog`. */
export interface WaitOptions {
  /** In the cluster's time, virtual or real: a duration such as `30s`, or milliseconds. Default: the cluster's `patience`; in real time, none. */
  readonly timeout?: string | Milliseconds;
}

export interface ClusterWaitsParts {
  /** `undefined`: real time. */
  readonly time: VirtualTime | undefined;
  readonly patience: Milliseconds;
  /** Whether a clock that runs in real time is paused. */
  isPaused(): boolean;
  readonly diagnosis: TestDiagnosis;
  readonly informers: Informers;
  /** The last change of every object. */
  changes(): Promise<RegistryEvent[]>;
  /** What has gone wrong in the test's own controllers: most often that is why a wait fails. */
  problems(): readonly string[];
}

/** One call of `waitFor` or `waitForAll`. */
export interface ObjectWait<T extends ApiObject> {
  readonly type: ResourceType<T>;
  /** `undefined`: all objects of the type. */
  readonly key?: ObjectKey;
  readonly holds: (objects: T[]) => boolean;
  readonly timeout: Milliseconds;
  /** Has the stack of the test's call, which is lost once time moves. */
  readonly caller: { readonly stack?: string };
}

/** The waits of a test cluster, and the errors that explain a failed one. */
export class ClusterWaits {
  private readonly virtual: VirtualWaits | undefined;
  private readonly real = new RealWaits();
  private readonly pending = new Set<(headline: string) => Promise<Error>>();

  constructor(private readonly parts: ClusterWaitsParts) {
    this.virtual = parts.time && new VirtualWaits(parts.time);
  }

  /** Moves virtual time until `work` is done. */
  async settle<R>(work: Promise<R>): Promise<R> {
    if (!this.virtual) return work;
    try {
      return await this.within(work, this.parts.patience);
    } catch (error) {
      const problems = this.problems();
      if (!(error instanceof ConditionNotMetError) || error.message.includes('\n') || problems.length === 0)
        throw error;
      throw new ConditionNotMetError([error.message, ...problems].join('\n'));
    }
  }

  /** Returns the objects that satisfy the wait. Rejects with `ConditionNotMetError`. */
  async forObjects<T extends ApiObject>(wait: ObjectWait<T>): Promise<T[]> {
    const { informers } = this.parts;
    const informer = informers.for(wait.type);
    const explain = (headline: string) => this.failure(headline, wait, informer);
    const onChange: Trigger = (check, signal) => {
      const subscription = informer.onChange(check);
      signal.addEventListener('abort', () => void subscription.stop());
    };
    const copies = new ObjectCopies();
    const objects = () => copies.ofAll(objectsOf(wait, informer));
    this.pending.add(explain);
    try {
      // `start` alone would also wait for the informer of an earlier wait, whose kind may not exist.
      await this.within(Promise.race([informers.start(), informer.synced()]), wait.timeout);
      await this.until(() => wait.holds(objects()), wait.timeout, onChange);
      return objects();
    } catch (error) {
      throw error instanceof ConditionNotMetError ? await explain(error.message) : error;
    } finally {
      this.pending.delete(explain);
    }
  }

  /** Returns the error of each wait that is still pending, as it is when the test runner's own timeout has ended the test. */
  async stop(): Promise<Error[]> {
    this.real.stop();
    const abandoned = [...this.pending];
    this.pending.clear();
    return Promise.all(abandoned.map((explain) => explain('condition not met when the cluster was closed')));
  }

  /** Rejects with `ConditionNotMetError` after `timeout`, in virtual or real time. */
  async within<R>(work: Promise<R>, timeout: Milliseconds): Promise<R> {
    let isDone = false;
    const note = (): void => {
      isDone = true;
    };
    const ended = work.then(note, note);
    await this.until(
      () => isDone,
      timeout,
      (check) => void ended.then(check),
    );
    return work;
  }

  /** A line for the error of a failed wait, if the clock is paused. */
  pauseNote(): string[] {
    const note = 'the cluster is paused, so no timer fires: call cluster.clock.resume() or cluster.clock.advance()';
    return this.parts.isPaused() ? [note] : [];
  }

  private until(condition: () => boolean, timeout: Milliseconds, trigger: Trigger): Promise<void> {
    return this.virtual ? this.virtual.until(condition, timeout) : this.real.until(condition, timeout, trigger);
  }

  private async failure<T extends ApiObject>(
    headline: string,
    wait: ObjectWait<T>,
    informer: Informer<T>,
  ): Promise<Error> {
    const { type, key, caller } = wait;
    const objects = objectsOf(wait, informer);
    const kind = kindFactsOf(type)?.kind ?? objects[0]?.kind ?? resourceName(type);
    const frames = (caller.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line));
    const unreadable: string[] = informer.problem === undefined ? [] : [informer.problem];
    const changes = await this.parts.changes().catch((error: unknown) => {
      unreadable.push(`the registry log cannot be read: ${String(error)}`);
      return [];
    });
    const { lines, symptomOf } = await this.parts.diagnosis
      .use((cluster, library) => waitDiagnosis({ type, key, objects }, cluster, library))
      .catch(undiagnosed);
    const error = new ConditionNotMetError(
      [
        `${headline}: ${key ? `waitFor ${kind} ${keyText(key)}` : `waitForAll ${kind}`}`,
        ...callSite(frames),
        ...this.pauseNote(),
        ...unreadable,
        ...lines,
        ...waitReport({ type, key, objects, changes, symptomOf }),
        ...this.problems(),
      ].join('\n'),
    );
    error.stack = [`${error.name}: ${error.message}`, ...frames].join('\n');
    return error;
  }

  private problems(): string[] {
    return section("problems of the test's controllers", this.parts.problems());
  }
}

/** It must not replace the wait's own error. */
function undiagnosed(error: unknown): WaitDiagnosis {
  return { lines: [`the cluster could not be diagnosed: ${errorMessage(error)}`], symptomOf: () => undefined };
}

function objectsOf<T extends ApiObject>({ key }: ObjectWait<T>, { lister }: Informer<T>): T[] {
  if (key === undefined) return lister.list();
  const object = lister.get(key);
  return object === undefined ? [] : [object];
}

/** Vitest applies source maps only to the stack that it prints: a line number in the message would be that of the compiled test. */
function callSite([frame]: readonly string[]): string[] {
  if (frame === undefined || process.env.VITEST !== undefined) return [];
  return [`called from ${/\((.*)\)$/.exec(frame)?.[1] ?? frame.trim().slice('at '.length)}`];
}

/** The stack of whoever has called `method`. */
export function callerOf(method: (...args: never[]) => unknown): ObjectWait<ApiObject>['caller'] {
  const caller = new Error();
  Error.captureStackTrace(caller, method);
  return caller;
}
