import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { lazyObjectOf } from './lazy-object.ts';

const parsed = (json: string) => lazyObjectOf({ object: Buffer.from(json) });

it('gives what JSON.parse gives, also where other fields and strings resemble managedFields', async () => {
  const text = fc.string({ unit: fc.constantFrom('}]', '"', '\\', ',', '}', 'é', '"managedFields":[{'), maxLength: 3 });
  // Once V8 13 has parsed a key with a backslash, its JSON.parse can take another escaped key for that one.
  const keys = text.map((key) => key.replaceAll('\\', ''));
  const fieldsV1 = fc.dictionary(keys, fc.constantFrom({}, [{}]), { maxKeys: 2 });
  const managedFields = fc.array(fc.record({ manager: text, fieldsV1 }), { maxLength: 2 });
  const metadata = fc.record({ name: text, managedFields, owners: managedFields }, { requiredKeys: [] });
  const objects = fc.record({ data: metadata, metadata, spec: metadata }, { requiredKeys: ['metadata'] });
  await fc.assert(
    fc.property(objects, (object) => {
      const json = JSON.stringify(object);
      expect(JSON.stringify(parsed(json))).toBe(json);
    }),
    { numRuns: 1_000 },
  );
});

it('keeps the managedFields that it has parsed, until they are assigned', () => {
  const { metadata } = parsed('{"metadata":{"managedFields":[{"manager":"helm"}]}}') ?? {};
  expect(Object.getOwnPropertyDescriptor(metadata, 'managedFields')).not.toHaveProperty('value');
  const first = metadata?.managedFields;
  expect(first).toEqual([{ manager: 'helm' }]);
  expect(metadata?.managedFields).toBe(first);
  expect(Object.assign(metadata ?? {}, { managedFields: undefined }).managedFields).toBeUndefined();
});

it.each(['k8s:enc:aescbc:v1:key:', '{"metadata":{"managedFields":[{', 'null'])('finds no object in %s', (text) => {
  expect(parsed(text)).toBeUndefined();
});
