import { expect, it } from '@jest/globals';
import { unreadableWrites } from './key-order.ts';

/** `plain` is the identity provider, and other words are keys. */
const rules = (words: string | undefined, resource = 'secrets') =>
  words === undefined
    ? undefined
    : {
        resources: [
          {
            resources: [resource],
            providers: words
              .split(' ')
              .map(
                (name): Record<string, object> =>
                  name === 'plain' ? { identity: {} } : { aescbc: { keys: [{ name, secret: name }] } },
              ),
          },
        ],
      };

it.each([
  [undefined, 'plain one', []],
  ['plain one', 'one plain', []],
  ['one plain', 'one two', []],
  ['one two', 'two one', []],
  ['two one', 'two', []],
  ['one plain', undefined, []],
  [undefined, 'one plain', ['secrets']],
  ['one', 'two one', ['secrets']],
  ['one', undefined, ['secrets']],
])('from %s to %s, servers that are not changed yet cannot read %j', (current, next, unreadable) => {
  expect(unreadableWrites(rules(current), rules(next))).toEqual(unreadable);
});

it('a wildcard covers the resources of its group', () => {
  expect(unreadableWrites(rules('one plain', '*.'), rules('one'))).toEqual([]);
  expect(unreadableWrites(rules('one plain', '*.apps'), rules('one'))).toEqual(['secrets']);
});
