import { type Eventually, isPending } from '../async/task.ts';
import type { Timers } from '../time/timers.ts';
import { MortalTimers } from './mortal-timers.ts';

/** One run of a process, from its start until it is killed. Nothing that it began outlives it: no timer fires, no message leaves, no answer of the disk comes. */
export class Life {
  #isOver = false;
  #isPaused = false;
  /** What happened to the process while it was paused; bounded by what can happen within one pause. */
  #missed: (() => void)[] = [];
  readonly #endings = new Set<() => void>();
  readonly #death = new AbortController();
  readonly timers: Timers;

  constructor(timers: Timers) {
    this.timers = new MortalTimers(timers, this);
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Aborts when the life ends, for `Host.death`. */
  get death(): AbortSignal {
    return this.#death.signal;
  }

  /** As SIGSTOP does: the world goes on, and its clock; the process notices nothing of it until it is resumed. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    for (const step of this.#missed.splice(0)) this.run(step);
  }

  /** Lets the process notice something: now, when it is resumed, or never. */
  run(step: () => void): void {
    if (this.#isOver) return;
    if (this.#isPaused) this.#missed.push(step);
    else step();
  }

  /** Asks for something outside of the process. A dead one cannot ask, and gets no answer to what it has asked. */
  ask<T>(work: () => Promise<T>): Promise<T> {
    if (this.#isOver) return never();
    try {
      return work().then(this.#fulfilled, this.#rejected);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** As `ask`; a running process gets an immediate result without a promise. */
  askEagerly<T>(work: () => Eventually<T>): Eventually<T> {
    if (this.#isOver) return never();
    const result = work();
    return isPending(result) ? result.then(this.#fulfilled, this.#rejected) : this.#fulfilled(result);
  }

  readonly #fulfilled = <T>(value: T): Eventually<T> =>
    this.#isOver || this.#isPaused ? new Promise((resolve) => this.run(() => resolve(value))) : value;

  readonly #rejected = (error: unknown): Promise<never> => new Promise((_, reject) => this.run(() => reject(error)));

  /** As `kill -9`, or the loss of power, does. */
  end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#missed = [];
    for (const ending of this.#endings) ending();
    this.#endings.clear();
    this.#death.abort();
  }

  onEnd(ending: () => void): void {
    this.#endings.add(ending);
  }
}

/** What a dead process waits for. */
export function never<T>(): Promise<T> {
  return new Promise<T>(() => {});
}
