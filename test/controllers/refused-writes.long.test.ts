import { describe, expect, it } from '@jest/globals';
import { controllers } from '@orrery/controller-manager';
import { parseDuration } from '@orrery/runtime';
import { prepared } from './tried-controller.ts';

describe('a controller whose every third write is refused ends its work', () => {
  it.each(Object.keys(controllers))('%s', async (name) => {
    const { lifetime, live, checkOutcome } = await prepared(name);
    let writes = 0;
    await live(
      (fault, { isWrite }) => fault === 'error' && isWrite && writes++ % 3 === 0,
      Math.max(90_000, 2 * (parseDuration(String(lifetime)) ?? 0)),
    );
    expect(writes).toBeGreaterThan(0);
    await checkOutcome();
  });
});
