import { awaited, type Eventually, type Task } from '@orrery/runtime';
/** A long computation that yields wherever it may be paused. It does no I/O: whoever runs it decides whether other work gets a turn. */
export type Sliced<T> = Generator<void, T, void>;

/** A promise if the computation has to let others run first. */
export type Pause = () => Eventually<void>;

export const noPause: Pause = () => undefined;

/** Runs all slices without a pause. */
export function runAtOnce<T>(work: Sliced<T>): T {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
  }
}

export function* runInSlices<T>(work: Sliced<T>, pause: Pause): Task<T> {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
    yield* awaited(pause());
  }
}
