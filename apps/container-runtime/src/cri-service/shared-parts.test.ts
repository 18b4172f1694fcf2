import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { SharedParts } from './shared-parts.ts';

it('returns what equals the message, whatever came before', async () => {
  const values = [fc.constantFrom('a', 'b', 0, 1n, undefined, true), fc.uint8Array({ maxLength: 1, max: 1 })];
  const message = fc.anything({ key: fc.constantFrom('a', 'b', 'length'), values, maxKeys: 2, maxDepth: 2 });
  await fc.assert(
    fc.property(fc.array(message, { minLength: 20, maxLength: 20 }), (messages) => {
      const parts = new SharedParts<unknown>();
      for (const one of messages) expect(parts.of(one)).toStrictEqual(one);
    }),
    { seed: 1 },
  );
});

it('shares the parts that are equal', () => {
  const parts = new SharedParts<{ name: string; linux: object }>();
  const [first, second] = ['a', 'b'].map((name) => parts.of({ name, linux: { shares: 2n, paths: ['/proc'] } }));
  expect(second?.name).toBe('b');
  expect(second?.linux).toBe(first?.linux);
});
