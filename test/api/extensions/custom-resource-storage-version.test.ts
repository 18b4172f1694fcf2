import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { CustomResourceDefinition } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { WebhookServer } from '../../support/webhook-server.ts';

const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const text = { type: 'string' };
const defaulted = (value: string) => ({ type: 'string', default: value });
const schemaOf = (properties: object) => ({
  openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', properties } } },
});
const v1 = schemaOf({
  both: text,
  only1: text,
  default1: defaulted('1'),
  onlyDefault1: defaulted('1'),
  default2: text,
});
const v2 = schemaOf({ both: text, default1: text, default2: defaulted('2'), onlyDefault2: defaulted('2') });
const storedFields = '/spec/versions/1/schema/openAPIV3Schema/properties/spec/properties';

let cluster: TestCluster;
let server: WebhookServer;
let groups = 0;

beforeAll(async () => {
  server = await WebhookServer.start();
  server.on('/convert', ({ review: { request } }) => ({
    result: { status: 'Success' },
    convertedObjects: request.objects.map((object: object) => ({ ...object, apiVersion: request.desiredAPIVersion })),
  }));
  cluster = await startCluster({ services: ['storage', 'apiserver'], time: 'real' });
});
afterAll(async () => {
  await cluster.close();
  await server.stop();
});

/** A new CRD whose storage version is v2. */
async function widgets(strategy: string, served: boolean) {
  groups += 1;
  const group = `group${groups}.example.com`;
  const name = `widgets.${group}`;
  const webhook = { clientConfig: server.clientConfig('/convert'), conversionReviewVersions: ['v1'] };
  const versions = [
    { name: 'v1', served: true, storage: false, schema: v1 },
    { name: 'v2', served, storage: true, schema: v2 },
  ];
  const conversion = strategy === 'Webhook' ? { strategy, webhook } : { strategy };
  const spec = { group, scope: 'Cluster', names: { plural: 'widgets', kind: 'Widget' }, conversion, versions };
  expect(await cluster.raw.post(definitions, { metadata: { name }, spec })).toMatchObject({ status: 201 });
  await cluster.waitFor(CustomResourceDefinition, { namespace: '', name }, (definition) =>
    Boolean(definition?.status.conditions?.some(({ type, status }) => type === 'Established' && status === 'True')),
  );
  const path = (version: string) => `/apis/${group}/${version}/widgets`;
  return {
    path,
    create: async (version: string, spec: object) => {
      const object = { apiVersion: `${group}/${version}`, kind: 'Widget', metadata: { name: 'a' }, spec };
      return (await cluster.raw.post(path(version), object)).body.spec;
    },
    read: async (version: string) => (await cluster.raw.get(`${path(version)}/a`)).body.spec,
    changeSchema: async (operation: object) => {
      const contentType = 'application/json-patch+json';
      const changed = await cluster.raw.request('PATCH', `${definitions}/${name}`, [operation], { contentType });
      expect(changed).toMatchObject({ status: 200 });
    },
  };
}

// The expected values are those of kube-apiserver 1.34.
describe.each(['None', 'Webhook'])('a CRD whose versions differ, with the conversion strategy %s', (strategy) => {
  it.each([true, false])('stores only the fields of the storage version (served: %s)', async (served) => {
    const { create, read, path, changeSchema } = await widgets(strategy, served);
    expect(await create('v1', { both: 'b', only1: 'o' })).toEqual({ both: 'b', default1: '1', default2: '2' });
    const patch = { spec: { both: 'c', only1: 'p' } };
    await cluster.raw.request('PATCH', `${path('v1')}/a`, patch, { contentType: 'application/merge-patch+json' });

    await changeSchema({ op: 'add', path: `${storedFields}/only1`, value: text });
    expect(await read('v1')).toEqual({ both: 'c', default1: '1', default2: '2' });
  });

  it('reads with the defaults of the stored version, not of the requested one', async () => {
    const { create, read } = await widgets(strategy, true);
    expect(await create('v2', { both: 'b' })).toEqual({ both: 'b', default2: '2', onlyDefault2: '2' });
    expect(await read('v1')).toEqual({ both: 'b', default2: '2' });
  });
});

it('hides a field that the stored version has lost, also in the version that still has it', async () => {
  const { create, read, changeSchema } = await widgets('None', true);
  await create('v1', { both: 'b' });
  await changeSchema({ op: 'remove', path: `${storedFields}/both` });
  expect(await read('v2')).not.toHaveProperty('both');
  expect(await read('v1')).not.toHaveProperty('both');
});
