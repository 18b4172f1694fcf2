import { runInThisContext } from 'node:vm';
import { afterEach, beforeEach, jest } from '@jest/globals';

/** Collects the `FaultWarning`s of the running test, and prints no process warning. */
export function printedFaultWarnings(): readonly unknown[] {
  const printed: unknown[] = [];
  const collect = (warning: unknown, type?: unknown) => void (type === 'FaultWarning' && printed.push(warning));
  beforeEach(() => {
    printed.length = 0;
    // Jest gives a test its own copy of `process`.
    for (const one of [process, runInThisContext('process') as NodeJS.Process])
      jest.spyOn(one, 'emitWarning').mockImplementation(collect);
  });
  afterEach(() => void jest.restoreAllMocks());
  return printed;
}
