import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { type ReadObject, succeeded } from '../../support/test-namespace.ts';
import { allowAll, TestDefinition } from './test-definition.ts';

const group = 'apiextensions.k8s.io';

describe('custom resource definitions', () => {
  let cluster: TestCluster;
  let definitions: ResourceRequests;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'] });
    definitions = new ResourceRequests(cluster, `/apis/${group}/v1/customresourcedefinitions`);
  });
  afterAll(() => cluster.close());

  it('put their resource into discovery once they are established', async () => {
    const definition = await TestDefinition.create(cluster, { name: 'planet' });
    const { body } = await cluster.raw.get(`/apis/${definition.apiVersion()}`);
    expect(body.resources).toContainEqual(expect.objectContaining({ name: 'planets', kind: 'planet' }));
    await definition.delete();
  });

  it('are selected by label for a list and for deletion, which spares the others', async () => {
    const labels = { bundle: 'listed' };
    const numbers = [0, 1, 2, 3];
    const labelled: TestDefinition[] = [];
    for (const number of numbers) {
      labelled.push(await TestDefinition.create(cluster, { name: `moon${number}`, labels }));
    }
    const other = await TestDefinition.create(cluster, { name: 'star' });

    const selector = 'labelSelector=bundle%3Dlisted';
    const { items } = await definitions.list(selector);
    const specs = (found: ReadObject[]) => found.map(({ metadata, spec }) => ({ name: metadata.name, spec }));
    expect(specs(items)).toEqual(specs(labelled.map(({ created }) => created)));
    await definitions.deleteCollection(selector);
    for (const definition of labelled) await definition.untilGone();
    expect((await definitions.get(other.name)).metadata.deletionTimestamp).toBeUndefined();
  });

  it('accept a condition that has only a message, by PUT and by JSON patch', async () => {
    const definition = await TestDefinition.create(cluster, { name: 'quasar' });
    const path = `${definition.name}/status`;
    const updated = await definitions.update(path, (read) => {
      expect(read.spec).toEqual(definition.created.spec);
      // As client-go sends a condition that has nothing but a message.
      read.status.conditions.push({ type: '', status: '', lastTransitionTime: null, message: 'under review' });
    });
    expect(updated.status.conditions).toContainEqual(expect.objectContaining({ message: 'under review' }));
    const patch = [{ op: 'add', path: '/status/conditions', value: [{ message: 'signed off' }] }];
    const patched = await succeeded(
      cluster.raw.request('PATCH', `${definitions.path}/${path}`, patch, {
        contentType: 'application/json-patch+json',
      }),
    );
    expect(patched.status.conditions).toContainEqual(expect.objectContaining({ message: 'signed off' }));
  });

  it('are discoverable at /apis, at their group and at its v1', async () => {
    const v1 = expect.objectContaining({ groupVersion: `${group}/v1`, version: 'v1' });
    const hasV1 = expect.objectContaining({ name: group, versions: expect.arrayContaining([v1]) });
    expect((await cluster.raw.get('/apis')).body.groups).toContainEqual(hasV1);
    expect((await cluster.raw.get(`/apis/${group}`)).body).toEqual(hasV1);
    const { body } = await cluster.raw.get(`/apis/${group}/v1`);
    expect(body.groupVersion).toBe(`${group}/v1`);
    expect(body.resources).toContainEqual(expect.objectContaining({ name: 'customresourcedefinitions' }));
  });

  it('apply a new default on read, and leave a default in the objects that were written with it', async () => {
    const text = { type: 'string' };
    const schema = { openAPIV3Schema: { ...allowAll.openAPIV3Schema, properties: { mount: text, filter: text } } };
    const versions = [{ name: 'v1beta1', served: true, storage: true, schema }];
    const definition = await TestDefinition.create(cluster, { name: 'telescope', versions });
    const requests = definition.requests();
    const defaultOf = (field: string) => `/spec/versions/0/schema/openAPIV3Schema/properties/${field}/default`;

    expect((await requests.create(definition.object('older'))).mount).toBeUndefined();
    await definition.patch([{ op: 'add', path: defaultOf('mount'), value: 'tripod' }]);
    expect((await requests.get('older')).mount).toBe('tripod');
    expect((await requests.create(definition.object('newer'))).mount).toBe('tripod');
    await definition.patch([
      { op: 'remove', path: defaultOf('mount') },
      { op: 'add', path: defaultOf('filter'), value: 'red' },
    ]);
    expect(await requests.get('newer')).toMatchObject({ mount: 'tripod', filter: 'red' });
  });
});
