import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { specReference } from './spec-reference.ts';

it('the reference of the specification and its modes is current; UPDATE_GOLDEN=1 writes it', () => {
  const path = new URL('../../docs/reference/specification.md', import.meta.url);
  if (process.env.UPDATE_GOLDEN) writeFileSync(path, specReference());
  expect(readFileSync(path, 'utf8')).toBe(specReference());
});
