import { describe, expect, it, jest } from '@jest/globals';
import { testReconciler } from '@orrery/testing';
import { knownBugs } from './known-bugs.ts';

jest.setTimeout(180_000);

describe.each(Object.entries(knownBugs))('an operator that %s', (_, { fault, reconciler, test }) => {
  it('has a correct twin, which meets that fault and passes', async () => {
    const { faults } = await testReconciler(reconciler(false), { ...test, mixes: 10 });
    expect(faults[fault]).toBeGreaterThan(0);
  });
});
