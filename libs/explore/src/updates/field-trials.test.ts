import { expect, it } from '@jest/globals';
import { fieldEdits } from './field-trials.ts';
import type { Schema } from './sample-values.ts';

const text = { type: 'string' };

function specsByField(spec: object, properties: Record<string, Schema>, required: string[] = []) {
  const sample = { apiVersion: 'example.com/v1', kind: 'Note', metadata: { name: 'a' }, spec };
  return fieldEdits(sample, { properties, required }).map(({ field, edits }) => [
    field,
    ...edits.map((edit) => edit.spec),
  ]);
}

it('changes and removes the fields of a sample before it sets the others', () => {
  const properties = { mode: { enum: ['a', 'b'] }, size: text, count: { type: 'integer', minimum: 1, maximum: 3 } };
  expect(specsByField({ size: '10Gi', count: 3 }, properties, ['count'])).toEqual([
    ['spec.size', { size: '11Gi', count: 3 }, { count: 3 }],
    ['spec.count', { size: '10Gi', count: 1 }],
    ['spec.mode', { size: '10Gi', count: 3, mode: 'a' }, { size: '10Gi', count: 3, mode: 'b' }],
  ]);
});

it('gives the new parents of a field what they require', () => {
  const items = { required: ['name'], properties: { name: text, tls: { type: 'boolean' } } };
  expect(specsByField({}, { ports: { type: 'array', items } })).toContainEqual([
    'spec.ports[0].tls',
    { ports: [{ name: 'one', tls: true }] },
    { ports: [{ name: 'one', tls: false }] },
  ]);
});

it('tries one field of each embedded Kubernetes type before the fields that the sample lacks', () => {
  const probe = { properties: { httpGet: text, tcpSocket: text, periodSeconds: { type: 'integer' } } };
  const fields = specsByField({ text: 'a' }, { liveness: probe, readiness: probe, text }).map(([field]) => field);
  expect(fields.slice(0, 4)).toEqual(['spec.text', 'spec.liveness.periodSeconds', 'spec.liveness', 'spec.readiness']);
});
