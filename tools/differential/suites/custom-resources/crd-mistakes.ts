import { patchTypes } from '../../run/api-connection.ts';
import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import type { Session } from '../../run/session.ts';
import { mistakenSchema } from './schema-mistakes.ts';
import { crdsPath, integer, listOf, mapOf, objectOf, TestCrd, text, versionOf } from './test-crd.ts';
import { atRevisionOf } from './writes.ts';

const schema = objectOf({
  spec: objectOf({ size: { ...integer, default: 1 }, args: listOf(text), tags: mapOf(text) }),
});
const badNames = [undefined, '', 'Gadget', 'my_gadget', 'a.b', '1st', 'a'.repeat(64), 'other'];
const paths = [
  undefined,
  '.spec.size',
  'spec.size',
  '.status.size',
  '.spec',
  '.spec.args[0]',
  '.spec.tags.a',
  '.metadata.name',
  '{.spec.size}',
  '.spec.',
];

/** Dry runs only, so no server calls these webhooks. */
export async function checkCrdMistakes(session: Session): Promise<void> {
  const { dice } = session;
  const [existing, fresh] = [new TestCrd(session), new TestCrd(session, 'b')];
  await existing.install([versionOf(schema)]);
  const stored = await session.prepare({ path: existing.crdPath });
  for (let i = 0; i < 200; i += 1) {
    const change = dice.chance(0.68)
      ? schemaChange(dice)
      : dice.pick([specChange, versionChange, versionChange, conversionChange])(dice);
    const [created, updated] = [
      fresh.manifest([versionOf(schema)], change),
      existing.manifest([versionOf(schema)], change),
    ];
    const create = { method: 'POST', path: `${crdsPath}?dryRun=All`, body: created };
    const request = dice.pick([
      create,
      create,
      create,
      { ...create, path: `${create.path}&fieldValidation=Strict` },
      { method: 'PUT', path: `${existing.crdPath}?dryRun=All`, body: atRevisionOf(stored, updated) },
      {
        method: 'PATCH',
        path: `${existing.crdPath}?dryRun=All`,
        contentType: dice.pick([patchTypes.merge, patchTypes.strategic]),
        body: { spec: change },
      },
      {
        method: 'PATCH',
        path: `${fresh.crdPath}?dryRun=All&fieldManager=chart`,
        contentType: patchTypes.apply,
        body: created,
      },
    ]);
    await existing.check(request.method, request);
  }
}

function schemaChange(dice: Dice): JsonRecord {
  const first = versionOf(mistakenSchema(dice), dice.pick([{}, { subresources: undefined }]));
  return {
    versions: dice.chance(0.85)
      ? [first]
      : [first, { ...dice.pick([first, versionOf(schema)]), name: 'v2', storage: false }],
  };
}

function specChange(dice: Dice): JsonRecord {
  const names = (change: JsonRecord) => ({ names: { plural: 'gadgets', kind: 'Gadget', ...change } });
  return dice.pick([
    names({ [dice.pick(['plural', 'singular'])]: dice.pick(badNames) }),
    names({ [dice.pick(['kind', 'listKind'])]: dice.pick(badNames) }),
    names({ [dice.pick(['shortNames', 'categories'])]: dice.sample(badNames, 2) }),
    { group: dice.pick([...badNames, 'gadgets.k8s.io']) },
    { scope: dice.pick([undefined, 'Cluster', 'namespaced', 'Namespace']) },
    dice.pick([
      { preserveUnknownFields: true },
      { preserveUnknownFields: false },
      { version: 'v1' },
      { names: undefined },
      { versions: [] },
      { versions: undefined },
    ]),
  ]);
}

function versionChange(dice: Dice): JsonRecord {
  const changed = versionOf(
    schema,
    dice.pick([
      { name: dice.pick([undefined, 'V1', 'v1.0', '1', 'v2', 'v3']) },
      dice.pick([
        { storage: false },
        { served: undefined },
        { served: 'true' },
        { schema: undefined },
        { schema: {} },
        { schema },
        { subresources: { status: null } },
        { subresources: { status: true } },
      ]),
      { deprecated: dice.chance(0.7), deprecationWarning: dice.pick(['', 'use v2 – soon', 'a\n', 'é'.repeat(129)]) },
      {
        subresources: {
          scale: {
            specReplicasPath: '.spec.size',
            statusReplicasPath: '.status.size',
            [dice.pick(['specReplicasPath', 'statusReplicasPath', 'labelSelectorPath'])]: dice.pick(paths),
          },
        },
      },
      {
        additionalPrinterColumns: [
          {
            name: 'Size',
            type: 'integer',
            jsonPath: dice.pick(paths),
            ...dice.pick([
              {},
              { name: '' },
              { type: 'array' },
              { type: undefined },
              { format: 'name' },
              { priority: -1 },
              { JSONPath: '.a' },
            ]),
          },
        ],
      },
      { selectableFields: [{ jsonPath: '.spec.size' }, { jsonPath: dice.pick(paths) }] },
    ]),
  );
  return {
    versions: dice.chance(0.6)
      ? [changed]
      : [changed, versionOf(dice.pick([schema, { type: 'object' }]), { name: 'v2', storage: dice.chance(0.2) })],
  };
}

function conversionChange(dice: Dice): JsonRecord {
  const service = { namespace: 'a', name: 'b' };
  const clientConfig = dice.pick([
    {
      url: dice.pick([
        '',
        'http://a.test',
        'a.test/convert',
        'https://',
        'https://u:p@a.test',
        'https://a.test/?a=b#c',
        'https://a.test:port',
        'https://a.test/convert',
      ]),
    },
    {
      service: {
        ...service,
        ...dice.pick([
          { name: '' },
          { namespace: undefined },
          { port: 0 },
          { port: 70_000 },
          { path: 'convert' },
          { path: '/a//B' },
          { path: '' },
        ]),
      },
    },
    { service, caBundle: dice.pick([undefined, 'Cg==', 'YWJj', 'not base64']) },
    dice.pick([undefined, {}, { service, url: 'https://a.test' }]),
  ]);
  const conversionReviewVersions = dice.chance(0.7)
    ? ['v1']
    : dice.pick([undefined, ['v2'], ['v1', 'v1'], ['V1', 'v1beta1']]);
  return {
    conversion: {
      strategy: dice.chance(0.8) ? 'Webhook' : dice.pick([undefined, 'None', 'webhook']),
      webhook: { clientConfig, conversionReviewVersions },
    },
  };
}
