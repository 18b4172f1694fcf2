import { expect, it } from '@jest/globals';
import { freezeJson } from '../object/frozen-json.ts';
import { readFields, writeFields } from './known-fields.ts';

it('writes an unchanged frozen set as the object that it was read from', () => {
  const fields = freezeJson({ 'f:data': { 'f:a': {}, 'f:b': {} } });
  expect(writeFields(readFields(fields))).toBe(fields);
});

it("still puts a frozen set into upstream's order", () => {
  const fields = freezeJson({ 'f:b': {}, 'f:a': {} });
  expect(Object.keys(writeFields(readFields(fields)))).toEqual(['f:a', 'f:b']);
});

it('reads a mutable set again', () => {
  const fields: Record<string, object> = { 'f:a': {} };
  readFields(fields);
  fields['f:b'] = {};
  expect(readFields(fields).size).toBe(2);
});
