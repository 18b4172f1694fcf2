import { patchTypes } from '../../run/api-connection.ts';
import type { Session } from '../../run/session.ts';
import { crdsPath, freeObject, listOf, mapOf, objectOf, ruled, TestCrd, text, versionOf } from './test-crd.ts';
import { checkWrite, store, verbs } from './writes.ts';

/** A chart that renders a key without a value, or empties a map. */
export async function checkAppliedNulls(session: Session): Promise<void> {
  const crd = new TestCrd(session);
  await crd.install([
    versionOf(
      objectOf({ spec: objectOf({ extraArgs: listOf(text), tags: mapOf(text), mode: { ...text, default: 'a' } }) }),
    ),
  ]);
  for (const spec of [
    { extraArgs: null },
    { mode: null },
    { tags: { a: 'b' } },
    { tags: {} },
    { tags: { a: null } },
    { tags: null },
    null,
  ]) {
    await crd.check(`apply ${JSON.stringify(spec)}`, {
      method: 'PATCH',
      path: crd.path('/a?fieldManager=chart'),
      contentType: patchTypes.apply,
      body: crd.object('a', { spec }),
    });
    await checkWrite(crd, undefined, { verb: 'create', fields: { spec } });
  }
}

/** A CRD from its creation until it terminates. */
export async function checkLifecycle(session: Session): Promise<void> {
  const crd = new TestCrd(session);
  for (const messageExpression of ["'%d'.format([self])", "'%s %s'.format([self])"]) {
    const body = crd.manifest([
      versionOf(objectOf({ spec: { ...text, ...ruled({ rule: 'true', messageExpression }) } })),
    ]);
    await crd.check(messageExpression, { method: 'POST', path: `${crdsPath}?dryRun=All`, body });
  }
  await crd.install([versionOf(freeObject), versionOf(freeObject, { name: 'v2', served: false, storage: false })]);
  await crd.check('established', { path: crd.crdPath });
  await crd.check('empty list', { path: crd.path() });
  for (const status of [{ storedVersions: [] }, { storedVersions: ['v3'] }, { acceptedNames: { plural: 'A' } }])
    await crd.check('CRD status', {
      method: 'PATCH',
      path: `${crd.crdPath}/status?dryRun=All`,
      contentType: patchTypes.merge,
      body: { status },
    });
  await store(crd, 'b', {});
  await crd.check('delete', { method: 'DELETE', path: crd.path('/b') });
  const metadata = { finalizers: ['example.org/hold'] };
  await store(crd, 'a', { metadata });
  await crd.check('version that is not served', { path: crd.path('/a', 'v2') });
  await crd.check('no scale', { path: crd.path('/a/scale') });
  await crd.check('strategic', { method: 'PATCH', path: crd.path('/a'), contentType: patchTypes.strategic, body: {} });
  await crd.check('update without a revision', { method: 'PUT', path: crd.path('/a'), body: crd.object('a', {}) });
  await crd.check('delete CRD', { method: 'DELETE', path: crd.crdPath });
  const { body } = await session.until({ path: crd.path('/a') }, (response) =>
    response.text.includes('deletionTimestamp'),
  );
  for (const verb of new Set(verbs)) await checkWrite(crd, body, { verb, fields: { metadata, spec: { a: 1 } } });
}

/** A stored value becomes an embedded resource, whose metadata is no object. */
export async function checkStoredMetadata(session: Session): Promise<void> {
  const crd = new TestCrd(session);
  await crd.install([versionOf(freeObject)]);
  await store(crd, 'a', { spec: { metadata: 'malformed' } });
  const body = crd.manifest([versionOf(objectOf({ spec: { ...freeObject, 'x-kubernetes-embedded-resource': true } }))]);
  await session.prepare({ method: 'PATCH', path: crd.crdPath, contentType: patchTypes.merge, body });
  await session.until(
    { path: crd.path('/a') },
    (response) => response.code === 500 || !response.text.includes('malformed'),
  );
  await crd.check('get', { path: crd.path('/a') });
}
