import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { faultReference } from './fault-reference.ts';

it('the reference of faults is current; UPDATE_GOLDEN=1 writes it', () => {
  const path = new URL('../../docs/reference/faults.md', import.meta.url);
  if (process.env.UPDATE_GOLDEN) writeFileSync(path, faultReference());
  expect(readFileSync(path, 'utf8')).toBe(faultReference());
});
