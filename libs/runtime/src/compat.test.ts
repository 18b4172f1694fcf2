import { afterEach, expect, it } from '@jest/globals';
import { keepsEarlier } from './compat.ts';

afterEach(() => void delete process.env.ORRERY_COMPAT);

it.each([
  ['fef783f5', true, true, true],
  ['0.1.0', true, true, true],
  ['f18ee052', false, true, true],
  ['0.2.0', false, true, true],
  ['v0.2', false, true, true],
  ['a5dd8dab', false, false, true],
  ['0.3.0', false, false, true],
  ['320aacd4', false, false, false],
  ['0.4.0', false, false, false],
  ['', false, false, false],
])('ORRERY_COMPAT=%s keeps the defaults of 0.1.0: %s, of 0.2.0: %s, and of 0.3.0: %s', (value, ...kept) => {
  process.env.ORRERY_COMPAT = value;
  expect((['forgetsFlags', 'unrunExecPasses', 'sendsAsPromise'] as const).map(keepsEarlier)).toEqual(kept);
});
