import { promiseHooks } from 'node:v8';
import { describe, expect, it } from '@jest/globals';
import { andThen, awaited, driveTask, type Eventually, runTask, type Task, taskPromise } from './task.ts';

function* sum(...values: Eventually<number>[]): Task<number> {
  let total = 0;
  for (const value of values) total += yield* awaited(value);
  return total;
}

function* nested(depth: number, value: Eventually<number>): Task<number> {
  return depth === 0 ? yield* awaited(value) : yield* awaited(nested(depth - 1, value));
}

function promisesOf(work: () => unknown): number {
  let count = 0;
  const stop = promiseHooks.onInit(() => count++);
  work();
  stop();
  return count;
}

describe('a task', () => {
  it('returns its result directly if nothing waits', () => {
    expect(runTask(sum(1, 2, 3))).toBe(6);
    expect(andThen(2, (value) => value + 1)).toBe(3);
  });

  it.each([1, 2, 5])('returns a promise if it waits %i times', async (waits) => {
    await expect(runTask(sum(10, ...Array.from({ length: waits }, async () => 1)))).resolves.toBe(10 + waits);
  });

  it('costs one promise for a wait, at any depth', () => {
    const value = Promise.resolve(1);
    expect(promisesOf(() => runTask(nested(20, 1)))).toBe(0);
    expect(promisesOf(() => runTask(nested(20, value)))).toBe(1);
  });

  it.each([0, 1, 3])('rejects with what it throws after %i waits', async (waits) => {
    function* failing(): Task<void> {
      yield* sum(...Array.from({ length: waits }, async () => 1));
      throw new Error('failed');
    }
    await expect(runTask(failing())).rejects.toThrow('failed');
    const error = await new Promise((resolve) => driveTask(failing(), () => resolve('no error'), resolve));
    expect(error).toEqual(new Error('failed'));
  });

  it.each([0, 1, 3])('catches a rejection after %i waits, and can wait again', async (waits) => {
    function* recovering(): Task<number> {
      try {
        yield* sum(...Array.from({ length: waits }, async () => 1));
        return yield* awaited(Promise.reject<number>(new Error('failed')));
      } catch {
        return yield* awaited(Promise.resolve(7));
      }
    }
    expect(await taskPromise(recovering())).toBe(7);
  });

  it('does not take JSON with fields named then or throw for work', () => {
    const value: { throw: string } = { ...JSON.parse('{"then":"x"}'), throw: 'y' };
    expect(runTask(awaited(value))).toBe(value);
  });
});
