import { expect, it } from '@jest/globals';
import { idOf, type State } from './comparison.ts';
import { missedUpdates } from './missed-updates.ts';

type Objects = Record<string, Record<string, string>>;
const state = (objects: Objects): State =>
  new Map(Object.entries(objects).map(([key, fields]) => [key, [new Map(Object.entries(fields))]]));
const missed = (before: Objects, updated: Objects, ...created: Objects[]) =>
  missedUpdates({ before: [state(before)], updated: state(updated), created: created.map(state) }, []).map(
    ({ key, path }) => idOf(key, path),
  );

it.each([
  ['Deployment a', 'spec.replicas', 1],
  ['Secret a', 'data.user', 1],
  ['Job a', 'spec.completions', 0],
  ['Pod a', 'spec.containers[a].image', 0],
  ['PersistentVolumeClaim a', 'spec.storageClassName', 0],
  ['StatefulSet a', 'spec.volumeClaimTemplates[0].spec.storageClassName', 0],
])('an old value of %s %s is %i missed updates', (key, path, count) => {
  const [a, b] = [{ [key]: { [path]: 'a' } }, { [key]: { [path]: 'b' } }];
  expect(missed(a, a, b)).toHaveLength(count);
});

it('reports an update that adds where a creation replaces', () => {
  const args = (value: string) => ({ 'ConfigMap a': { args: value } });
  expect(missed(args('a'), args('a b'), args('b'))).toEqual(['ConfigMap a args']);
});

it('allows counters of updates, and values that differ in each creation', () => {
  const secret = (value: string) => ({ 'Secret a': { value } });
  expect(missed(secret('1'), secret('2'), secret('1'))).toEqual([]);
  expect(missed({}, secret('x'), secret('y'), secret('z'))).toEqual([]);
});

it('reports missing and surplus objects, but no old revision', () => {
  expect(missed({ 'Service a-1': {} }, { 'Service a-1': {} }, { 'Service a-2': {} })).toEqual([
    'Service a-1',
    'Service a-2',
  ]);
  const [old, current] = [{ 'ConfigMap a-5f7c9': {} }, { 'ConfigMap a-b82d4': {} }];
  expect(missed(old, { ...old, ...current }, current)).toEqual([]);
});

it('reports a surplus Secret, unless its data was generated', () => {
  const copy = state({ 'Secret a': { 'data.key': 'x' } });
  const states = { before: [copy], updated: copy, created: [state({})] };
  expect(missedUpdates(states, [])).toMatchObject([{ key: 'Secret a', path: '' }]);
  expect(missedUpdates(states, ['Secret a data.key'])).toEqual([]);
});
