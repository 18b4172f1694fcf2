import { expect, it } from '@jest/globals';
import { sampleChanges } from './sample-changes.ts';
import { type Content, combined, edited, patchBetween } from './sample-content.ts';
import type { Schema } from './sample-values.ts';

const text = { type: 'string' };
const editsOf = (content: Content, schema: Schema, field: string) =>
  sampleChanges({ metadata: {}, ...content }, schema).flatMap((one) => (one.field === field ? one.edit : []));
const patchesOf = (...args: Parameters<typeof editsOf>) => editsOf(...args).map(({ patch }) => patch);
const withSpec = (properties: Record<string, Schema>) => ({ properties: { spec: { properties } } });

it('changes declared fields outside the spec, but not the status', () => {
  const schema = { properties: { target: text, status: text } };
  expect(patchesOf({}, schema, 'target')).toEqual([{ target: 'one' }]);
  expect(patchesOf({}, schema, 'status')).toEqual([]);
});

it("takes the sample's fields where the schema has none", () => {
  expect(patchesOf({ spec: { disk: '10Gi' } }, {}, 'spec.disk')).toEqual([
    { spec: { disk: '11Gi' } },
    { spec: { disk: null } },
  ]);
  expect(patchesOf({ zones: ['a', 'b'] }, {}, 'zones')).toEqual([
    { zones: ['a', 'b', 'one'] },
    { zones: ['a'] },
    { zones: null },
  ]);
});

it('switches on the section of a field', () => {
  const schema = withSpec({ ingress: { properties: { enabled: { type: 'boolean' }, host: text } } });
  expect(patchesOf({ spec: {} }, schema, 'spec.ingress.host')).toEqual([
    { spec: { ingress: { enabled: true, host: 'one.invalid' } } },
  ]);
});

it('writes a change that a field trial also makes as that trial does, so that its finding fails any run', () => {
  expect(editsOf({ spec: {} }, withSpec({ title: text }), 'spec.title')).toEqual([
    { text: 'set spec.title to "one"', spec: { title: 'one' } },
  ]);
});

it("removes only the sample's own annotations", () => {
  expect(patchBetween({ metadata: { annotations: { a: '1' } } }, { metadata: {} })).toEqual({
    metadata: { annotations: { a: null } },
  });
});

it.each([
  ['two fields', { a: 2 }, { b: null }, { a: 2, list: [{ x: 1, y: 1 }] }],
  ['two fields of one item', { list: [{ x: 2, y: 1 }] }, { list: [{ x: 1 }] }, { a: 1, b: 1, list: [{ x: 2 }] }],
  ['two values of one field', { a: 2 }, { a: 3 }, undefined],
  ['a change in what the other removes', { list: null }, { list: [{ x: 2 }] }, undefined],
])('combines %s', (_, one, other, expected) => {
  const base = { a: 1, b: 1, list: [{ x: 1, y: 1 }] };
  expect(combined(base, edited(base, { text: '', patch: one }), edited(base, { text: '', patch: other }))).toEqual(
    expected,
  );
});

it('adds a namespace that is in use to a list of namespaces', () => {
  const patches = sampleChanges({ metadata: {}, skipNamespaces: ['a'] }, {}, ['shop']).map(({ edit }) => edit.patch);
  expect(patches).toContainEqual({ skipNamespaces: ['a', 'shop'] });
});

it('puts no keys into an object that can have none', () => {
  const edits = editsOf({ spec: {} }, withSpec({ discard: { type: 'object' } }), 'spec.discard');
  expect(edits.map((edit) => edited({ spec: {} }, edit))).toEqual([{ spec: { discard: {} } }]);
});

it.each([
  ['port', true],
  ['metricsPort', true],
  ['maxReports', false],
])('gives the integer %s a port number: %s', (name, expected) => {
  const [edit] = editsOf({ spec: {} }, withSpec({ [name]: { type: 'integer' } }), `spec.${name}`);
  expect(Object(edit && edited({}, edit).spec)[name] >= 30_000).toBe(expected);
});
