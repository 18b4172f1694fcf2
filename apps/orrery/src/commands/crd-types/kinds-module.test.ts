import { runInNewContext } from 'node:vm';
import { describe, expect, it } from '@jest/globals';
import { manifestsIn } from '@orrery/manifests';
import { transformSync } from 'esbuild';
import * as fc from 'fast-check';
import { kindsModule } from './kinds-module.ts';
import { schemaType } from './schema-type.ts';
import { servedKinds } from './served-kinds.ts';

const version = (name: string, more = {}) => ({
  name,
  served: true,
  storage: true,
  schema: { openAPIV3Schema: { type: 'object' } },
  ...more,
});
const crd = (kind: string, more: { group?: string; [field: string]: unknown } = {}) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${kind}.${more.group}` },
  spec: {
    group: 'example.org',
    names: { kind, plural: 'things' },
    scope: 'Cluster',
    versions: [version('v1')],
    ...more,
  },
});
const moduleOf = (...crds: object[]) => kindsModule(servedKinds(crds.flatMap((one) => manifestsIn(one, 'crd.yaml'))));

describe('the type of a schema', () => {
  it.each([
    [{ type: 'integer', format: 'int64' }, 'number'],
    [{ type: 'string', enum: ['on', "it's", null], nullable: true }, `'on' | "it's" | null`],
    [{ type: 'array', items: { 'x-kubernetes-int-or-string': true } }, '(number | string)[]'],
    [{ type: 'object', additionalProperties: { type: 'boolean' } }, '{ [key: string]: boolean }'],
    [{ type: 'object', additionalProperties: true }, '{ [key: string]: unknown }'],
    [{ type: 'object', 'x-kubernetes-preserve-unknown-fields': true }, '{\n  [field: string]: unknown;\n}'],
    [{ 'x-kubernetes-preserve-unknown-fields': true }, 'unknown'],
    [{ type: 'object' }, 'object'],
    [{ type: 'constructor' }, 'unknown'],
  ])('%j is %s', (schema, type) => {
    expect(schemaType(schema)).toBe(type);
  });
});

describe('the names of kinds', () => {
  it('are plain for the stored version, and skip versions that are not served', () => {
    const versions = [version('v1beta1', { storage: false }), version('v1'), version('v0', { served: false })];
    expect(moduleOf(crd('Gear', { versions })).names).toEqual(['GearV1beta1', 'Gear']);
  });

  it('take the group where they would clash', () => {
    const crds = [crd('Gateway'), crd('Gateway', { group: 'istio.io' }), crd('Object'), crd('my-kind'), crd('Gateway')];
    expect(moduleOf(...crds).names).toEqual(['Gateway', 'IstioIoGateway', 'ExampleOrgObject', 'MyKind']);
  });
});

it.each([
  [{ ...crd('Gear'), apiVersion: 'apiextensions.k8s.io/v1beta1' }, 'only apiextensions.k8s.io/v1'],
  [{ ...crd('Gear'), spec: null }, 'spec.group must be a name'],
  [crd('Gear', { scope: 'namespaced' }), 'must be Namespaced or Cluster'],
  [crd('Gear', { versions: [version('v1', { schema: null })] }), 'spec.versions[0].schema.openAPIV3Schema not set'],
])('refuses a broken CRD: %#', (broken, message) => {
  expect(() => moduleOf(broken)).toThrow(message);
});

it('keeps any text of a CRD text', async () => {
  const pieces = [
    '*/',
    '/*',
    '//',
    "'",
    '"',
    '`',
    '\\',
    '\n',
    '\r',
    '\u2028',
    '\0',
    '}',
    ';',
    '@ts-ignore',
    'run()',
    'a',
  ];
  const texts = fc.array(fc.constantFrom(...pieces), { maxLength: 6 }).map((parts) => `x${parts.join('')}`);
  await fc.assert(
    fc.property(texts, (text) => {
      const field = { type: 'string', enum: [text], description: text };
      const openAPIV3Schema = { type: 'object', description: text, properties: { [text]: field } };
      const versions = [version(text, { schema: { openAPIV3Schema } })];
      const { source } = moduleOf(crd(text, { group: text, names: { kind: text, plural: text }, versions }));
      const { code } = transformSync(source.replace(/^import .*$/m, '').replace(/^export /gm, ''), { loader: 'ts' });
      const calls: unknown[] = [];
      runInNewContext(code, { orrery: { resourceType: (...given: unknown[]) => calls.push(given) } });
      expect(calls).toEqual([[text, text, text, { kind: text, namespaced: false }]]);
    }),
    { seed: 1, numRuns: 200 },
  );
});

it('lets no description give orders to the compiler', () => {
  expect(
    schemaType({ type: 'object', properties: { a: { description: '@ts-expect-error me@example.org' } } }),
  ).toContain('/** \\@ts-expect-error me@example.org */');
});
