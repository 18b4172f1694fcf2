import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ConfigMap, CustomResourceDefinition } from '@orrery/api';
import { keyBytes } from '@orrery/kv';
import { storagev1 } from '@orrery/proto';
import { startCluster, type TestCluster, testStorage } from '@orrery/testing';

const key = { namespace: '', name: 'drums.example.com' };
const drums = (version: string) => `/apis/example.com/${version}/drums`;
const schema = { openAPIV3Schema: { type: 'object' } };
const versionsOf = (...names: string[]) => names.map((name, at) => ({ name, served: true, storage: at === 0, schema }));
const drum = (version: string) => ({ apiVersion: `example.com/${version}`, kind: 'Drum', metadata: { name: 'a' } });

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startCluster({ nodes: 0, controllers: ['garbage-collector-controller'] });
  const spec = { group: 'example.com', scope: 'Cluster', names: { plural: 'drums', kind: 'Drum' } } as const;
  await cluster.define({ metadata: { name: key.name }, spec: { ...spec, versions: versionsOf('v1', 'v2') } });
});
afterEach(() => cluster.close());

const setVersions = (versions: object[]) =>
  cluster.api.patch(CustomResourceDefinition, key, { type: 'merge', body: { spec: { versions } } });

it('an object that a migration has missed is unreadable, also in a fork, until its version returns', async () => {
  await cluster.raw.post(drums('v1'), drum('v1'));
  const crd = await setVersions(versionsOf('v2', 'v1'));
  await cluster.api.updateStatus(CustomResourceDefinition, {
    ...crd,
    status: { ...crd.status, storedVersions: ['v2'] },
  });
  await setVersions(versionsOf('v2'));
  const fork = await cluster.fork();
  const answers = [await cluster.raw.get(drums('v2')), await fork.raw.get(drums('v2')).finally(() => fork.close())];
  expect(answers).toMatchObject(
    Array(2).fill({ status: 500, body: { message: expect.stringContaining('invalid group/version') } }),
  );
  await setVersions(versionsOf('v2', 'v1'));
  expect(await cluster.raw.get(`${drums('v2')}/a`)).toMatchObject({ status: 200 });
});

async function storeDirectly(object: object): Promise<void> {
  const [path, value] = ['/registry/example.com/drums/_/a', JSON.stringify(object)];
  if (testStorage() === 'etcd') {
    await cluster.etcd.etcdctl('put', path, value);
    return;
  }
  const { bus, subjects } = await cluster.connect('earlier release');
  const put = { key: keyBytes(path), value: Buffer.from(value) };
  const request = storagev1.Request.fromPartial({
    operation: { $case: 'txn', value: { success: [{ operation: { $case: 'put', value: put } }] } },
  });
  await cluster.settle(bus.request(subjects.kv(), storagev1.Request.encode(request).finish(), { timeoutMs: 5_000 }));
}

it('a field that was already stored outside its version stays visible in the version that has it', async () => {
  await storeDirectly({ ...drum('v1'), size: 14 });
  const [first = {}, second] = versionsOf('v1', 'v2');
  await setVersions([
    first,
    { ...second, schema: { openAPIV3Schema: { type: 'object', properties: { size: { type: 'integer' } } } } },
  ]);
  expect((await cluster.raw.get(`${drums('v2')}/a`)).body.size).toBe(14);
});

it('an object that was already stored in a removed version stays readable through later changes of its CRD', async () => {
  await storeDirectly(drum('v0'));
  await setVersions(versionsOf('v1'));
  for (const path of [drums('v1'), `${drums('v1')}/a`])
    expect(await cluster.raw.get(path)).toMatchObject({
      status: 200,
      warnings: [expect.stringContaining('is stored as example.com/v0')],
    });
});

it('a dependent outlives an owner that it names in an unserved version, until that is served again', async () => {
  const { body } = await cluster.raw.post(drums('v1'), drum('v1'));
  const ownerReferences = [{ apiVersion: 'example.com/v2', kind: 'Drum', name: 'a', uid: body.metadata.uid }];
  const dependent = { namespace: 'default', name: 'skin' };
  await cluster.api.create(ConfigMap, { metadata: { ...dependent, ownerReferences } });
  await setVersions(versionsOf('v1', 'v2').map((version) => ({ ...version, served: version.storage })));
  await cluster.raw.request('DELETE', `${drums('v1')}/a`);
  await cluster.time.advance('10s');
  expect(await cluster.api.get(ConfigMap, dependent)).toBeDefined();
  await setVersions(versionsOf('v1', 'v2'));
  await cluster.waitFor(ConfigMap, dependent, (found) => found === undefined);
});
