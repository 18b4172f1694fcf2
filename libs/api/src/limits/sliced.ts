/** A long computation that yields wherever it may be paused. It does no I/O: whoever runs it decides whether other work gets a turn. */
export type Sliced<T> = Generator<void, T, void>;

/** Resolves when the computation may go on. */
export type Pause = () => Promise<void>;

export const noPause: Pause = () => Promise.resolve();

/** Runs all slices without a pause. */
export function runAtOnce<T>(work: Sliced<T>): T {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
  }
}

export async function runInSlices<T>(work: Sliced<T>, pause: Pause): Promise<T> {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
    await pause();
  }
}
