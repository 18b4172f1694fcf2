import { expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api/objects';
import { hiddenVariables } from './hidden-variables.ts';

const container = (...values: string[]) => ({ image: 'app', env: values.map((value) => ({ name: 'ID', value })) });

it.each([
  ['other values', [container('1', '2', '3')], {}, ['ID']],
  ['the same value', [container('1', '1')], {}, []],
  ['two containers', [container('1'), container('2')], {}, []],
  ['a value that builds on the first', [container('1', '$(ID).2')], {}, []],
  ['an override in the sample', [container('1', '2')], { env: [{ name: 'ID' }] }, []],
])('judges a repeated variable with %s', (_, containers, input, hidden) => {
  expect(hiddenVariables({ spec: { template: { spec: { containers } } } } as unknown as ApiObject, input)).toEqual(
    hidden,
  );
});
