import type { JsonRecord } from '../../run/json-path.ts';
import type { Session } from '../../run/session.ts';
import { generatedField, generatedObject } from './generated-field.ts';
import { metadataSamples } from './leaf-fields.ts';
import { freeObject, integer, objectOf, ruled, TestCrd, text, versionOf } from './test-crd.ts';
import { checkWrite, store, updateVerbs, verbs } from './writes.ts';

/** Right and wrong values of a generated schema, with each verb. */
export async function checkValues(session: Session): Promise<void> {
  const { dice } = session;
  const crd = new TestCrd(session);
  const [spec, status] = [generatedObject(dice, 9, 2), generatedObject(dice, 4, 1)];
  await crd.install([versionOf(objectOf({ spec: spec.schema, status: status.schema }))], {
    scope: dice.pick(['Namespaced', 'Cluster']),
  });
  const stored = await store(crd, 'a', { spec: spec.valid, status: status.valid });
  for (let i = 0; i < 95; i += 1)
    await checkWrite(crd, stored, { verb: dice.pick(verbs), fields: { spec: spec.varied() } });
  for (let i = 0; i < 25; i += 1)
    await checkWrite(crd, stored, {
      verb: dice.pick(updateVerbs),
      subresource: '/status',
      fields: { status: status.varied() },
    });
}

/** Objects that were stored before their schema had any rules. */
export async function checkRatcheting(session: Session): Promise<void> {
  const { dice } = session;
  const crd = new TestCrd(session);
  const fields = Array.from({ length: 8 }, (_, i) => ({ key: `f${i}`, ...generatedField(dice, 2) }));
  await crd.install([versionOf(freeObject)]);
  const objects = [];
  for (const [i, field] of [...fields, ...fields].entries()) {
    const [part, varied] = [dice.pick(['spec', 'spec', 'status']), field.varied()];
    // One such object makes upstream fail every list of the kind, so it has a script of its own.
    const value = /"metadata":["[]/.test(JSON.stringify(varied) ?? '') ? field.valid : varied;
    objects.push({ field, part, value, stored: await store(crd, `a${i}`, { [part]: { [field.key]: value } }) });
  }
  const schema = objectOf(
    { note: text, ...Object.fromEntries(fields.map((field) => [field.key, field.schema])) },
    dice.pick([{}, {}, { required: ['note'] }, ruled('has(self.note)')]),
  );
  await crd.install([versionOf(objectOf({ spec: schema, status: schema }))]);
  for (const [i, { field, part, value, stored }] of objects.entries()) {
    await crd.check('get', { path: crd.path(`/a${i}`) });
    await checkWrite(crd, stored, {
      verb: dice.pick(['merge', 'apply']),
      fields: { metadata: { labels: { a: 'b' } } },
    });
    for (const next of [value, Array.isArray(value) ? value.toReversed() : field.valid, field.varied()])
      await checkWrite(crd, stored, {
        verb: dice.pick(updateVerbs),
        subresource: part === 'status' ? '/status' : '',
        fields: { [part]: { [field.key]: next, note: dice.pick(['a', 'b', undefined]) } },
      });
  }
}

const topLevelMistakes: readonly JsonRecord[] = [
  { kind: 'gadget' },
  { kind: undefined },
  { kind: 1 },
  { apiVersion: 'v1' },
  { apiVersion: undefined },
  { apiVersion: 'example.org/v2' },
  { spec: null },
  { spec: undefined },
  { spec: [] },
  { Spec: {} },
  { size: 1 },
  { status: null },
  { status: 'ok' },
  { status: { size: 9 } },
  { spec: { size: 9 } },
];

/** Metadata, kind, and the rules at the root of a schema. */
export async function checkRoot(session: Session): Promise<void> {
  const { dice } = session;
  const crd = new TestCrd(session);
  const part = objectOf({ size: integer });
  const metadata = dice.pick([undefined, { type: 'object' }, objectOf({ name: { ...text, maxLength: 5 } })]);
  const root = dice.pick([
    {},
    freeObject,
    { required: ['spec'] },
    ruled('size(self.metadata.name) < 5'),
    ruled({ rule: 'self.spec.size < 5', fieldPath: '.spec.size' }),
    ruled('self.spec == oldSelf.spec'),
  ]);
  await crd.install(
    [
      versionOf(
        objectOf({ metadata, spec: part, status: { ...part, default: dice.pick([undefined, { size: 0 }]) } }, root),
      ),
    ],
    { scope: dice.pick(['Namespaced', 'Cluster']) },
  );
  const stored = await store(crd, 'a', { spec: { size: 1 } });
  for (const change of [...topLevelMistakes, ...metadataSamples.map((sample) => ({ metadata: sample }))]) {
    const fields = { spec: { size: 1 }, ...change };
    for (const verb of dice.sample(verbs.slice(1), 2)) await checkWrite(crd, stored, { verb, fields });
    if (dice.chance(0.4))
      await checkWrite(crd, stored, { verb: dice.pick(updateVerbs), subresource: '/status', fields });
  }
}
