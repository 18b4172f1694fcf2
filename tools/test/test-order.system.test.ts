import { expect, it } from '@jest/globals';
import { runFixtures } from './jest.fixture.ts';
import { orderTests } from './test-order.ts';

const orderWith = (options: Parameters<typeof runFixtures>[2]) =>
  /ran (\w+)/.exec(runFixtures('order', undefined, options).stdout)?.[1];

it('reverses tests and blocks, but not the steps of a scenario', () => {
  expect(orderWith({ order: 'reverse' })).toBe('dc123456ba');
});

it('keeps the steps of a scenario in order when Jest shuffles the rest', () => {
  const order = orderWith({ args: ['--randomize', '--seed=1'] });
  expect(order).toContain('123456');
  expect(order).not.toBe('ab123456cd');
});

it.each([
  ['/** @ordered */', ['up', 'down']],
  ['// @ordered', ['down', 'up']],
])('reverses a file that begins with %s to %j', (text, names) => {
  const root = { name: '', children: [{ name: 'up' }, { name: 'down' }] };
  orderTests(root, text, 'reverse');
  expect(root.children.map(({ name }) => name)).toEqual(names);
});

it('rejects an unknown order', () => {
  expect(() => orderTests({ name: '' }, '', 'backwards')).toThrow('must be "reverse" or empty, not "backwards"');
});
