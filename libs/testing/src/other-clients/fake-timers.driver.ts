import { eventLoop, type Milliseconds, type VirtualTime } from '@orrery/runtime';

/** Jest's `jest` or Vitest's `vi`. */
interface RunnerTimers {
  useFakeTimers(options: never): unknown;
  advanceTimersByTime(ms: number): unknown;
  setSystemTime(now: number): unknown;
  useRealTimers(): unknown;
}

/** `mock.timers` of `node:test`. */
interface NodeTimers {
  enable(options: never): unknown;
  tick(ms: number): unknown;
  setTime(now: number): unknown;
  reset(): unknown;
}

/** `jest`, `vi`, or `mock.timers` of `node:test`. */
export type FakeTimers = RunnerTimers | NodeTimers;

/** The fake clock is moved in such steps: no runner tells when its next timer is due. */
const step: Milliseconds = 50;
const faked = ['setTimeout', 'setInterval', 'Date'];
/** Clients need these to be real. */
const spared = ['setImmediate', 'clearImmediate', 'nextTick', 'queueMicrotask', 'performance', 'hrtime'];

/** The fakes of `node:test` hide the originals from a package that loads after them, and the cluster would never start. They are bound private methods. */
export function checkRealTimers(): void {
  if (eventLoop.setImmediate.name.startsWith('bound #'))
    throw new Error('orrery was loaded while setImmediate was mocked; import it before calling mock.timers.enable()');
}

/** Turns a runner's fake timers on, and moves them with `time`. Returns the function that turns them off. */
export function driveFakeTimers(time: VirtualTime, given: FakeTimers): () => void {
  const timers = adapterOf(given);
  timers.enable(time.now());
  const steps = time.every(step, () => {
    // A restore sets the clock back.
    if (Date.now() !== time.now() - step) timers.setTime(time.now() - step);
    timers.tick(step);
  });
  return () => {
    steps.cancel();
    timers.reset();
  };
}

function adapterOf(timers: FakeTimers): Omit<NodeTimers, 'enable'> & { enable(now: Milliseconds): unknown } {
  if ('tick' in Object(timers)) {
    const node = timers as NodeTimers;
    return {
      enable: (now) => {
        // It refuses to be enabled twice.
        node.reset();
        node.enable({ apis: faked, now } as never);
      },
      tick: (ms) => node.tick(ms),
      setTime: (now) => node.setTime(now),
      reset: () => node.reset(),
    };
  }
  const runner = timers as RunnerTimers;
  if (typeof runner?.useFakeTimers !== 'function') throw new TypeError('expected jest, vi or mock.timers of node:test');
  // Jest reads doNotFake, and Vitest toFake.
  const choice = { doNotFake: spared, toFake: [...faked, 'clearTimeout', 'clearInterval'] };
  return {
    enable: (now) => runner.useFakeTimers({ ...choice, now } as never),
    tick: (ms) => runner.advanceTimersByTime(ms),
    setTime: (now) => runner.setSystemTime(now),
    reset: () => runner.useRealTimers(),
  };
}
