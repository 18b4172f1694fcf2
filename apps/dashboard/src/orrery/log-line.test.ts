import { expect, it } from '@jest/globals';
import { logLineOf } from './orrery-endpoints.ts';

it("shows an error's message without its stack", () => {
  const error = { message: 'disk full', stack: 'Error: disk full\n    at write (wal.ts:1:1)' };
  const { text } = logLineOf({ message: 'append failed', error });
  expect(text).toMatch(/^append failed error=.?disk full.?$/);
});
