import { patchTypes } from '../../run/api-connection.ts';
import type { Session } from '../../run/session.ts';
import { generatedField } from './generated-field.ts';
import { asTable, freeObject, integer, objectOf, TestCrd, text, versionOf } from './test-crd.ts';
import { checkWrite, store, verbs } from './writes.ts';

/** Versions with different schemas and no webhook, before and after the storage version changes. */
export async function checkVersions(session: Session): Promise<void> {
  const { dice } = session;
  const crd = new TestCrd(session);
  const fields = ['a', 'b', 'c', 'd', 'e'].map((key) => ({ key, ...generatedField(dice, 1) }));
  const names = ['v1', dice.pick(['v1beta1', 'v2'])];
  const spec = Object.fromEntries(fields.map(({ key, valid }) => [key, valid]));
  const additionalPrinterColumns = fields.map(({ key }) => ({
    name: key,
    type: dice.pick(['string', 'string', 'integer', 'number', 'boolean']),
    jsonPath: `.spec.${key}`,
  }));
  const someFields = () => objectOf(Object.fromEntries(dice.sample(fields, 4).map(({ key, schema }) => [key, schema])));
  const objects = [];
  for (const storage of names) {
    await crd.install(
      names.map((name) =>
        versionOf(objectOf({ spec: someFields() }), {
          name,
          storage: name === storage,
          deprecated: dice.chance(0.3),
          additionalPrinterColumns,
        }),
      ),
    );
    for (const version of names) objects.push(await store(crd, `${version}-in-${storage}`, { spec }, version));
    for (const version of names) {
      await crd.check(`list ${version}`, { path: crd.path('', version) });
      await crd.check(`table ${version}`, { path: crd.path('', version), headers: asTable });
    }
    for (let i = 0; i < 30; i += 1) {
      const { key, varied } = dice.pick(fields);
      await checkWrite(crd, dice.pick(objects), {
        verb: dice.pick(verbs),
        version: dice.pick(names),
        fields: { spec: { [key]: varied() } },
      });
    }
  }
}

export async function checkScale(session: Session): Promise<void> {
  const { dice } = session;
  const crd = new TestCrd(session);
  const part = dice.pick([
    freeObject,
    objectOf({ replicas: { ...integer, maximum: 5, default: dice.pick([undefined, 1]) }, selector: text }),
  ]);
  const scale = {
    specReplicasPath: '.spec.replicas',
    statusReplicasPath: '.status.replicas',
    labelSelectorPath: dice.pick([undefined, '.status.selector']),
  };
  await crd.install([versionOf(objectOf({ spec: part, status: part }), { subresources: { status: {}, scale } })]);
  const stored = await store(crd, 'full', { spec: { replicas: 2 }, status: { replicas: 1, selector: 'a=b' } });
  await store(crd, 'empty', dice.pick([{}, { spec: {} }]));
  for (const name of ['full', 'empty', 'absent']) await crd.check(`get ${name}`, { path: crd.path(`/${name}/scale`) });
  for (const replicas of [0, 3, 9, -1, 2 ** 31, 1.5, '3', null, undefined, { a: 1 }]) {
    await checkWrite(crd, stored, { verb: dice.pick(verbs), fields: { spec: { replicas } } });
    await checkWrite(crd, stored, {
      verb: 'update',
      subresource: '/status',
      fields: { status: { [dice.pick(['replicas', 'selector'])]: replicas } },
    });
    for (const name of ['full', 'empty']) {
      const path = crd.path(`/${name}/scale?dryRun=All&fieldManager=scaler`);
      const body = { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name }, spec: { replicas } };
      await crd.check(`update ${name}`, { method: 'PUT', path, body });
      await crd.check(`patch ${name}`, {
        method: 'PATCH',
        path,
        body,
        contentType: dice.pick([patchTypes.merge, patchTypes.merge, patchTypes.apply, patchTypes.strategic]),
      });
    }
  }
}
