import { describe, expect, it, jest } from '@jest/globals';
import { testReconciler } from '@orrery/testing';
import { knownBugs } from './known-bugs.ts';

jest.setTimeout(180_000);

describe.each(Object.entries(knownBugs))('an operator that %s [2 of bugs]', (_, { fault, reconciler, test }) => {
  it(`is found out by ${fault}`, async () => {
    await expect(testReconciler(reconciler(true), test)).rejects.toMatchObject({ faults: [fault] });
  });
});
