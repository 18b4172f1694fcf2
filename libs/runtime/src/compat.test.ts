import { afterEach, expect, it } from '@jest/globals';
import { keepsEarlier } from './compat.ts';

afterEach(() => void delete process.env.ORRERY_COMPAT);

it.each([
  ['fef783f5', true, true],
  ['0.1.0', true, true],
  ['f18ee052', false, true],
  ['0.2.0', false, true],
  ['v0.2', false, true],
  ['0.3.0', false, false],
  ['', false, false],
])('ORRERY_COMPAT=%s keeps the defaults of 0.1.0: %s, and of 0.2.0: %s', (value, ofFirst, ofSecond) => {
  process.env.ORRERY_COMPAT = value;
  expect([keepsEarlier('forgetsFlags'), keepsEarlier('unrunExecPasses')]).toEqual([ofFirst, ofSecond]);
});
