/** A result that is available now, or a promise of it. */
export type Eventually<T> = T | Promise<T>;

/**
 * An async function for hot paths: `yield*` takes the place of `await`. However deeply tasks are nested, only an actual wait costs a promise.
 * Nothing happens until it is run, with `yield*`, `runTask`, `taskPromise` or `driveTask`.
 */
export type Task<T> = Generator<Promise<unknown>, T, unknown>;

/** What an implementation may return to a task that calls it through `awaited`. */
export type Work<T> = Eventually<T> | Task<T>;

type Step<T> = IteratorResult<Promise<unknown>, T>;

/** The part of a `Task` that runs it. */
export interface Resumable<T> {
  next(value?: unknown): Step<T>;
  throw(error: unknown): Step<T>;
}

/** Not `instanceof`: a promise may come from another realm. */
export function isPending<T>(result: Work<T>): result is Promise<T> {
  return typeof (result as Partial<Promise<T>> | null | undefined)?.then === 'function';
}

function isTask<T>(work: Work<T>): work is Task<T> {
  return typeof (work as Partial<Task<T>> | null | undefined)?.throw === 'function';
}

/** In a task, `yield* awaited(work)` is `await work`. */
export function awaited<T>(work: Work<T>): Task<T> {
  if (work === undefined) return nothing as unknown as Task<T>;
  if (isPending(work)) return waiting(work);
  return isTask(work) ? work : (new Finished(work) as unknown as Task<T>);
}

function* waiting<T>(promise: Promise<T>): Task<T> {
  return (yield promise) as T;
}

/** A task that has its result, and is its own last step. Most of what is awaited is such, and a generator costs several times as much. */
class Finished<T> {
  readonly done = true;

  constructor(readonly value: T) {}

  next(): this {
    return this;
  }

  throw(error: unknown): never {
    throw error;
  }

  [Symbol.iterator](): this {
    return this;
  }
}

const nothing = new Finished(undefined);

/** Calls `next` with the result: at once, if it is available. */
export function andThen<T, U>(result: Eventually<T>, next: (value: T) => Eventually<U>): Eventually<U> {
  return isPending(result) ? result.then(next) : next(result);
}

/** The result of the work, or a promise if it has to wait. As with an async function, an error is always a rejected promise. */
export function runTask<T>(work: Work<T>): Eventually<T> {
  return isTask(work) ? resume(work) : work;
}

/** Runs a task for a caller that needs a promise. */
export function taskPromise<T>(task: Task<T>): Promise<T> {
  return Promise.resolve(resume(task));
}

/** Runs a task without a promise for its result. The callbacks may be called before this returns, and must not throw. */
export function driveTask<T>(task: Task<T>, onResult: (result: T) => void, onError: (error: unknown) => void): void {
  driver(task, onResult, onError)(() => task.next());
}

/** As `runTask`. Most tasks wait at most once, and then the promise of that wait's continuation is also the promise of the result. */
export function resume<T>(task: Resumable<T>): Eventually<T> {
  let first: Step<T>;
  try {
    first = task.next();
  } catch (error) {
    return Promise.reject(error);
  }
  if (first.done) return first.value;
  return first.value.then(
    (value) => rest(task, task.next(value)),
    (error: unknown) => rest(task, task.throw(error)),
  );
}

/** Not by chaining: a task that never ends would keep a promise for each of its waits. */
function rest<T>(task: Resumable<T>, step: Step<T>): Eventually<T> {
  return step.done ? step.value : new Promise((resolve, reject) => driver(task, resolve, reject)(() => step));
}

function driver<T>(task: Resumable<T>, onResult: (result: T) => void, onError: (error: unknown) => void) {
  const fulfilled = (value: unknown): void => advance(() => task.next(value));
  const rejected = (error: unknown): void => advance(() => task.throw(error));
  const advance = (takeStep: () => Step<T>): void => {
    let step: Step<T>;
    try {
      step = takeStep();
    } catch (error) {
      onError(error);
      return;
    }
    if (step.done) onResult(step.value);
    else void step.value.then(fulfilled, rejected);
  };
  return advance;
}
