import { describe, expect, it } from '@jest/globals';
import { BoundedMap } from './bounded-map.ts';

type Letters = BoundedMap<string, number>;

describe('a full bounded map', () => {
  it.each<[string, string, (map: Letters) => unknown]>([
    ['get', 'bc', (map) => map.get('a')],
    ['set', 'ac', (map) => map.set('a', 9)],
    ['use', 'ac', (map) => map.use('a')],
    ['useOrCreate', 'ac', (map) => map.useOrCreate('a', () => 9)],
  ])('after %s of its oldest key and one more entry has the keys %s', (_, keys, touch) => {
    const map: Letters = new BoundedMap<string, number>(2).set('a', 1).set('b', 2);
    touch(map);
    map.set('c', 3);
    expect([...map.keys()].join('')).toBe(keys);
  });

  it('goes on evicting the oldest after keys were used, deleted and cleared', () => {
    const map = new BoundedMap<string, number>(3);
    const add = (keys: string) => [...keys].reduce((same, key) => same.set(key, 0), map);
    expect([...add('abcdecf').keys()].join('')).toBe('ecf');
    map.delete('e');
    expect([...add('gh').keys()].join('')).toBe('fgh');
    map.clear();
    expect([...add('ijklm').keys()].join('')).toBe('klm');
  });

  it('creates only what is missing', () => {
    const map = new BoundedMap<string, number>(1).set('a', 1);
    expect(['a', 'b', 'a'].map((key) => map.useOrCreate(key, () => 9))).toEqual([1, 9, 9]);
    expect(map.size).toBe(1);
  });
});

it('keeps its bound with getOrInsert and getOrInsertComputed', () => {
  const map = new BoundedMap<string, number>(1);
  expect([map.getOrInsert('a', 1), map.getOrInsert('a', 2), map.getOrInsert('b', 3), map.size]).toEqual([1, 1, 3, 1]);
  expect([map.getOrInsertComputed('c', () => 4), [...map.keys()]]).toEqual([4, ['c']]);
});
