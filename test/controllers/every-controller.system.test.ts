import { describe, expect, it } from '@jest/globals';
import { controllers } from '@orrery/controller-manager';
import { prepared } from './tried-controller.ts';

/** More lives than any scenario needs: a controller that still writes then never comes to rest. */
const livesMax = 40;

describe('a controller that is killed after each write ends its work, and then writes no more', () => {
  it.each(Object.keys(controllers))('%s [12 of controllers]', async (name) => {
    const { lifetime, live, checkOutcome } = await prepared(name);
    let lives = 0;
    for (let quiet = 0; quiet < 2; lives++) {
      expect(lives).toBeLessThan(livesMax);
      const wasKilled = await live((fault) => fault === 'kill-after-write', lifetime);
      quiet = wasKilled ? 0 : quiet + 1;
    }
    expect(lives).toBeGreaterThan(2);
    await checkOutcome();
  });
});
