import { describe, expect, it } from '@jest/globals';
import { controllers } from '@orrery/controller-manager';
import { prepared } from './tried-controller.ts';

describe('a controller whose every third write is refused ends its work', () => {
  it.each(Object.keys(controllers))('%s', async (name) => {
    const { live, checkOutcome } = await prepared(name);
    let writes = 0;
    await live((fault, { isWrite }) => fault === 'error' && isWrite && writes++ % 3 === 0, '90s');
    expect(writes).toBeGreaterThan(0);
    await checkOutcome();
  });
});
