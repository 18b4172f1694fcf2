import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { convertVersion } from '../object/convert-version.ts';
import type { ResourceInfo } from '../resource/resource-table.ts';
import { ResourceTable } from '../resource/resource-table.ts';
import type { ApiObject } from '../resource/resource-type.ts';
import { FieldManager } from './field-manager.ts';
import { emptyObjectOf, ResourceVersions } from './resource-versions.ts';
import { settableFields } from './settable-fields.ts';

const table = ResourceTable.builtIn();
const info = table.byKind('', 'v1', 'Pod') as ResourceInfo;
const empty = emptyObjectOf(info, 'v1');

function newManager(spec = {}): FieldManager {
  const versions = new ResourceVersions(info, (...kind) => table.byKind(...kind), convertVersion);
  const target = { apiVersion: 'v1', subresource: '', versions, settable: settableFields(info, '') };
  return new FieldManager({ ...target, empty: { ...empty, spec } as ApiObject });
}

const text = fc.constantFrom('a', 'b');
const some = <T>(fields: { [Name in keyof T]: fc.Arbitrary<T[Name]> }) => fc.record(fields, { requiredKeys: [] });
/** Each differs from the next in a part that a create may or may not own. */
const parts = fc.oneof(
  some({ labels: fc.dictionary(text, text), finalizers: fc.uniqueArray(text) }).map((metadata) => ({ metadata })),
  some({ hostname: fc.constantFrom('a', 'b', null), nodeSelector: fc.dictionary(text, text) }).map((spec) => ({
    spec,
  })),
  text.map((name) => ({ spec: { containers: [{ name }] } })),
);

it('gives each create the managed fields that it would have had as the first', async () => {
  const emptySpec = { hostname: 'a', nodeSelector: { a: 'a' } };
  await fc.assert(
    fc.property(fc.array(fc.tuple(text, parts), { minLength: 40, maxLength: 40 }), async (creates) => {
      const used = newManager(emptySpec);
      for (const [second, [manager, part]] of creates.entries()) {
        const object = { apiVersion: 'v1', kind: 'Pod', metadata: {}, ...part } as unknown as ApiObject;
        const create = (fields: FieldManager) =>
          fields.update(undefined, object, manager, `2026-01-01T00:00:${10 + second}Z`);
        expect(JSON.stringify(await create(used))).toBe(JSON.stringify(await create(newManager(emptySpec))));
      }
    }),
    { seed: 1, numRuns: 60 },
  );
});

it('computes the field set of one template once', async () => {
  const manager = newManager();
  const fieldsOf = async (name: string) => {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers: [{ name: 'web' }] } };
    return (await manager.update(undefined, pod as unknown as ApiObject, 'test', '2026-01-01T00:00:00Z'))?.[0]
      ?.fieldsV1;
  };
  const [first, second, third] = [await fieldsOf('a'), await fieldsOf('b'), await fieldsOf('c')];
  expect(second).toEqual(first);
  expect(third).toBe(second);
});
