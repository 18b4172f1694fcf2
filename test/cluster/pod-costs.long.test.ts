import { beforeAll, describe, expect, it } from '@jest/globals';
import { run, succeeded } from '../support/orrery-command.ts';

describe('each pod of a Deployment of 1,000 on 100 simulated nodes', () => {
  let costs: Record<string, number>;
  beforeAll(async () => {
    // Otherwise timing decides what V8 optimizes, and which functions it discards together with their feedback.
    const flags = ['--expose-gc', '--predictable', '--no-flush-bytecode'];
    costs = JSON.parse(
      succeeded(await run(process.execPath, [...flags, 'test/cluster/pod-costs.fixture.mjs'], { timeoutMs: 280_000 })),
    );
  }, 300_000);

  it.each([
    ['parsedBytes', 25_000],
    ['requests', 7.5],
    ['allocatedBytes', 2_400_000],
    ['retainedBytes', 61_400],
  ])('costs no more %s than %d', (name, limit) => {
    expect(costs[name]).toBeGreaterThan(0);
    expect(costs[name]).toBeLessThanOrEqual(limit);
  });
});
