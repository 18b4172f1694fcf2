import { describe, expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api/objects';
import * as fc from 'fast-check';
import { fieldChanges, parseFieldPath, valueAt } from './field-changes.ts';
import { HistoryError } from './history.ts';

const pod = { group: '', resource: 'pods', namespace: 'default', name: 'web' };
const object = (fields: object, metadata = {}) => ({ metadata: { name: 'web', ...metadata }, ...fields }) as ApiObject;

describe('changed fields', () => {
  it('name list items by their key, and leave out bookkeeping', () => {
    const containers = (image: string) => [{ name: 'proxy' }, { name: 'web', image, args: ['a', image] }];
    const before = object({ spec: { containers: containers('v1') } }, { resourceVersion: '1', labels: { old: 'x' } });
    const after = object(
      { spec: { containers: containers('v2') } },
      { resourceVersion: '2', labels: { 'a.b/c': 'y' } },
    );
    expect(fieldChanges(pod, before, after)).toEqual([
      { path: 'metadata.labels.old', before: 'x' },
      { path: 'metadata.labels["a.b/c"]', after: 'y' },
      { path: 'spec.containers[web].image', before: 'v1', after: 'v2' },
      { path: 'spec.containers[web].args', before: ['a', 'v1'], after: ['a', 'v2'] },
    ]);
  });

  it('show that a Secret has changed, and neither value', () => {
    const secret = (password: string) => {
      const data = { password, user: 'dXNlcg==' };
      return object(
        { data },
        { annotations: { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ data }) } },
      );
    };
    const changes = fieldChanges({ ...pod, resource: 'secrets' }, secret('b25l'), secret('dHdv'));
    expect(changes.map(({ path }) => path)).toEqual([expect.stringContaining('last-applied'), 'data.password']);
    expect(JSON.stringify(changes)).not.toMatch(/b25l|dHdv/);
  });

  it('have paths that lead back to their values', async () => {
    const leaf = fc.oneof(fc.string(), fc.integer());
    const named = fc.array(fc.record({ name: fc.string({ maxLength: 2 }), value: leaf }), { maxLength: 3 });
    const map = <T>(value: fc.Arbitrary<T>) =>
      fc.dictionary(fc.string({ maxLength: 2 }), value, { maxKeys: 3, noNullPrototype: true });
    const any = map(fc.oneof(leaf, named, map(leaf))).map((spec) => JSON.parse(JSON.stringify(object({ spec }))));
    const property = fc.property(any, any, (before, after) => {
      for (const change of fieldChanges(pod, before, after)) {
        const path = parseFieldPath(change.path);
        expect([valueAt(before, path), valueAt(after, path)]).toEqual([change.before, change.after]);
        expect(change.before).not.toEqual(change.after);
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 1000 });
  });
});

describe('a field path', () => {
  it.each([
    ['.spec.replicas', ['spec', 'replicas']],
    ['spec.containers[0].image', ['spec', 'containers', '0', 'image']],
    ['metadata.labels["a.b/c"]', ['metadata', 'labels', 'a.b/c']],
  ])('%s is read', (text, path) => expect(parseFieldPath(text)).toEqual(path));

  it.each(['', '.', 'a..b', 'a[', 'a["b]', 'a["\\x"]'])('%j is rejected', (text) => {
    expect(() => parseFieldPath(text)).toThrow(/is not a field path/);
  });

  it('is read or rejected, whatever the text', async () => {
    const property = fc.property(fc.string({ unit: fc.constantFrom(...'a.[]"\\0') }), (text) => {
      try {
        return parseFieldPath(text).length > 0;
      } catch (error) {
        return error instanceof HistoryError;
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 2000 });
  });
});
