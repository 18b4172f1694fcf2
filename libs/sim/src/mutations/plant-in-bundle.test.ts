import { runInNewContext } from 'node:vm';
import { expect, it } from '@jest/globals';
import { mutationSwitch, plantAll } from './plant-in-bundle.ts';

const bundle = '// a.ts\nconst size = 1, a = size + 1;\n// b.ts\nconst size2 = 10, b = size2 + 1;\na + b';
const mutation = { name: 'double', file: 'b.ts', find: 'size + 1', replace: '2 * ($&)' };

it('changes only the named file, despite renamed variables, and only while the bug is switched on', () => {
  const planted = plantAll(bundle, [mutation]);
  expect(runInNewContext(planted)).toBe(13);
  expect(runInNewContext(planted, { [mutationSwitch]: 'double' })).toBe(24);
});

it('rejects an expression that is missing or ambiguous', () => {
  expect(() => plantAll(bundle, [{ ...mutation, find: 'size - 1' }])).toThrow('matches 0 places');
  expect(() => plantAll(bundle, [{ ...mutation, find: 'size' }])).toThrow('matches 2 places');
});
