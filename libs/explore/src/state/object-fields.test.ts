import { expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api/objects';
import { isCompared } from './compared-objects.ts';
import { delayedRetries } from './delayed-retries.ts';
import { fieldsOf } from './object-fields.ts';

const objectOf = (kind: string, metadata: object) =>
  ({ apiVersion: 'v1', kind, metadata: { name: 'a', ...metadata } }) as ApiObject;

it("masks a time in a Secret's annotation, and hides its other values", () => {
  const fields = fieldsOf(
    objectOf('Secret', { annotations: { synced: '2026-05-04T10:00:00.123', hint: 'swordfish' } }),
    false,
  );
  expect(fields.get('metadata.annotations.synced')).toBe('<time>');
  expect(fields.get('metadata.annotations.hint')).toMatch(/^sha256:/);
});

it("does not compare the progress of kopf's handlers, and makes a delayed one due", () => {
  const [started, delayed] = ['2026-05-04T10:00:00', '2026-05-04T10:01:00'];
  const progress = (more: object) => JSON.stringify({ started, ...more, purpose: 'create', retries: 1 });
  const object = objectOf('Note', {
    annotations: { 'example.com/print': progress({ delayed }), 'example.com/bind': progress({}) },
  });
  expect(fieldsOf(object, true)).toEqual(fieldsOf(objectOf('Note', {}), true));
  expect(delayedRetries(object)).toEqual([{ annotation: 'example.com/print', retries: 1, dueNow: progress({}) }]);
});

it("compares an operator's IngressClass, but not the one that the first Ingress brings about", () => {
  expect(['a', 'orrery'].map((name) => isCompared(objectOf('IngressClass', { name })))).toEqual([true, false]);
});
