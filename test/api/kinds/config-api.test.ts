import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { TestNamespace } from '../../support/test-namespace.ts';

describe('the APIs of config maps and secrets', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'], https: true });
  });
  afterAll(() => cluster.close());

  const requestsIn = async (name: string, resource: string) => {
    const namespace = await TestNamespace.create(cluster, name, { serviceAccount: false });
    return new ResourceRequests(cluster, namespace.path(resource));
  };
  const everywhere = (resource: string) => new ResourceRequests(cluster, `/api/v1/${resource}`);
  const value = Buffer.from('sesame').toString('base64');

  it('merge a patch into a ConfigMap, and show a watcher one event for each write', async () => {
    const configMaps = await requestsIn('config-lifecycle', 'configmaps');
    const label = 'labelSelector=app=shop';
    const name = 'appearance';
    const { metadata } = await configMaps.list(label);
    const labels = { app: 'shop' };
    await configMaps.create({ metadata: { name, labels }, data: { theme: 'light' } });
    await configMaps.strategicPatch(name, {
      metadata: { labels: { season: 'winter' } },
      data: { theme: 'dark' },
    });
    const patched = await configMaps.get(name);
    expect(patched.metadata.labels).toEqual({ ...labels, season: 'winter' });
    expect(patched.data).toEqual({ theme: 'dark' });
    expect((await everywhere('configmaps').list(label)).items).toHaveLength(1);
    await configMaps.deleteCollection(label);
    expect((await configMaps.list(label)).items).toEqual([]);
    const events = await configMaps.watchedSince(metadata.resourceVersion, 3, label);
    expect(events.map(({ type }) => type)).toEqual(['ADDED', 'MODIFIED', 'DELETED']);
  });

  it('respond 422 to a ConfigMap key of length zero', async () => {
    const configMaps = await requestsIn('config-key', 'configmaps');
    const refused = await configMaps.answer('POST', '', { metadata: { name: 'empty' }, data: { '': 'Oslo' } });
    expect([refused.status, refused.body.reason]).toEqual([422, 'Invalid']);
  });

  it('change one ConfigMap key and add another in a single PUT', async () => {
    const configMaps = await requestsIn('config-update', 'configmaps');
    await configMaps.create({ metadata: { name: 'config' }, data: { city: 'Oslo' } });
    await configMaps.update('config', ({ data }) => {
      data.city = 'Bergen';
      data.country = 'Norway';
    });
    expect((await configMaps.get('config')).data).toEqual({ city: 'Bergen', country: 'Norway' });
  });

  it('respond 422 to a Secret key of length zero', async () => {
    const secrets = await requestsIn('secret-key', 'secrets');
    const refused = await secrets.answer('POST', '', { metadata: { name: 'empty' }, data: { '': value } });
    expect([refused.status, refused.body.reason]).toEqual([422, 'Invalid']);
  });

  it('rotate a Secret by patch, and delete it by the label that the patch added', async () => {
    const secrets = await requestsIn('secret-patch', 'secrets');
    const name = 'login';
    const label = 'labelSelector=app=shop';
    await secrets.create({
      metadata: { name, labels: { app: 'shop' } },
      type: 'Opaque',
      data: { password: value },
    });
    const found = (await everywhere('secrets').list(label)).items;
    expect(found.map(({ metadata }: { metadata: { name: string } }) => metadata.name)).toEqual([name]);
    const other = Buffer.from('swordfish').toString('base64');
    await secrets.strategicPatch(name, { metadata: { labels: { rotated: 'true' } }, data: { password: other } });
    const patched = await secrets.get(name);
    expect(patched.metadata.labels.rotated).toBe('true');
    expect(patched.data).toEqual({ password: other });
    await secrets.deleteCollection('labelSelector=rotated=true');
    expect((await everywhere('secrets').list(label)).items).toEqual([]);
  });

  const exerciseImmutability = async (resource: 'configmaps' | 'secrets', write: (text: string) => string) => {
    const requests = await requestsIn(`immutable-${resource}`, resource);
    const name = 'immutable';
    await requests.create({ metadata: { name }, data: { city: write('Oslo') } });
    await requests.update(name, ({ data }) => {
      data.country = write('Norway');
    });
    const immutable = await requests.update(name, (object) => {
      object.immutable = true;
    });
    const { immutable: _, ...unset } = immutable;
    const refusals = [
      { ...immutable, data: { ...immutable.data, currency: write('NOK') } },
      { ...immutable, immutable: false },
      unset,
    ];
    for (const change of refusals) {
      const { status, body } = await requests.answer('PUT', name, change);
      expect([status, body.reason]).toEqual([422, 'Invalid']);
    }
    const labelled = await requests.update(name, ({ metadata }) => {
      metadata.labels = { team: 'retail' };
    });
    expect(labelled.metadata.labels).toEqual({ team: 'retail' });
    await requests.delete(name);
    expect(await requests.isGone(name)).toBe(true);
  };

  it('freeze the data and the flag of an immutable ConfigMap, but not its labels', () =>
    exerciseImmutability('configmaps', (text) => text));

  it('freeze the data and the flag of an immutable Secret, but not its labels', () =>
    exerciseImmutability('secrets', (text) => Buffer.from(text).toString('base64')));
});
