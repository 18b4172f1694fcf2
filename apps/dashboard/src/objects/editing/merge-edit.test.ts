import { expect, it } from '@jest/globals';
import { ResourceTable } from '@orrery/api/objects';
import { mergeEdit } from './merge-edit.ts';

const { typeName } = ResourceTable.ofAnyVersion().find('', 'v1', 'pods') ?? {};
const pod = (...containers: object[]) => ({ spec: { containers } });
const [a, b, c] = ['a', 'b', 'c'].map((name) => ({ name, image: '1' })) as [object, object, object];

it('keeps the changes of both to different items and fields', () => {
  const versions = [pod(a, b), pod({ ...a, image: '2' }), pod({ ...a, tty: true }, b, c)] as const;
  expect(mergeEdit(versions, typeName)).toEqual({ merged: pod({ ...a, image: '2', tty: true }, c), conflicts: [] });
});

it.each([
  ['the removal of a changed item', [pod(a, b), pod(a), pod(a, { ...b, image: '2' })], typeName, 'spec.containers[b]'],
  ['a list without keys', [pod(a), pod(a, b), pod(a, c)], undefined, 'spec.containers'],
  ['a list whose keys repeat', [pod(a, a), pod(a, a, b), pod(a, a, c)], typeName, 'spec.containers'],
] as const)('reports %s as a conflict', (_, versions, type, field) => {
  expect(mergeEdit(versions, type).conflicts).toMatchObject([{ field }]);
});
