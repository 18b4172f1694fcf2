import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { SampleApiServer } from '../../support/sample-api-server.ts';
import { type ReadObject, strategicMergePatch } from '../../support/test-namespace.ts';
import { HttpsRequests } from '../https-requests.ts';

const registrations = '/apis/apiregistration.k8s.io/v1/apiservices';
const name = 'v1alpha1.sky.example.com';
const registration = `${registrations}/${name}`;
const group = '/apis/sky.example.com/v1alpha1';
/** Requests until the API server has looked at the sample. */
const attemptsMax = 2_000;

describe('the aggregator', () => {
  let cluster: HttpsCluster;
  let api: HttpsRequests;
  let sample: SampleApiServer;
  beforeAll(async () => {
    cluster = await HttpsCluster.start();
    api = new HttpsRequests(cluster);
    const { certificate } = cluster.certificates.frontProxyAuthority;
    sample = await SampleApiServer.start('catalog.observatory.svc', certificate);
  });
  afterAll(async () => {
    await cluster.stop();
    await sample.stop();
  });

  const comet = (called: string) => ({
    apiVersion: 'sky.example.com/v1alpha1',
    kind: 'Comet',
    metadata: { name: called, labels: { orbit: 'periodic' } },
  });
  const register = async () => {
    await api.create('/api/v1/namespaces', { metadata: { name: 'observatory' } });
    await api.create('/api/v1/namespaces/observatory/services', {
      metadata: { name: 'catalog' },
      spec: { type: 'ExternalName', externalName: 'localhost' },
    });
    await api.create(registrations, {
      metadata: { name },
      spec: {
        service: { namespace: 'observatory', name: 'catalog', port: sample.port },
        group: 'sky.example.com',
        version: 'v1alpha1',
        caBundle: sample.caBundle,
        groupPriorityMinimum: 1_500,
        versionPriority: 15,
      },
    });
  };
  const eventually = async (isSo: () => Promise<boolean>): Promise<void> => {
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) if (await isSo()) return;
    throw new Error(`not so after ${attemptsMax} requests`);
  };

  it('proxies reads and writes to an extension server while its APIService is edited', async () => {
    await register();
    const inDefault = `${group}/namespaces/default/comets`;
    await eventually(async () => (await api.answer('GET', inDefault)).status === 200);

    const created = await api.answer('POST', inDefault, comet('halley'));
    expect(created).toMatchObject({ status: 201, body: comet('halley') });
    expect((await api.get(inDefault)).items).toHaveLength(1);
    await api.delete(`${inDefault}/halley`);
    expect((await api.get(inDefault)).items).toEqual([]);

    const { groups } = await api.get('/apis');
    expect(groups).toContainEqual(expect.objectContaining({ name: 'sky.example.com' }));
    expect((await api.get(group)).resources).toMatchObject([{ name: 'comets', namespaced: true, kind: 'Comet' }]);
    const comets = `${group}/namespaces/observatory/comets`;
    await api.create(comets, comet('encke'));
    expect((await api.get(comets)).items).toHaveLength(1);

    expect((await api.get(`${registration}/status`)).status.conditions[0].message).toBe('all checks passed');
    expect((await api.patch(registration, { spec: { versionPriority: 35 } })).spec.versionPriority).toBe(35);
    const { items } = await api.get(registrations);
    expect(items.map(({ metadata }: ReadObject) => metadata.name)).toContain(name);
    await api.patch(registration, { metadata: { labels: { team: 'optics' } } }, strategicMergePatch);
    expect((await api.get(registration)).metadata.labels).toEqual({ team: 'optics' });

    const updated = { type: 'Audited', status: 'True', reason: 'Scheduled', message: 'no findings' };
    await api.update(`${registration}/status`, ({ status }) => status.conditions.push(updated));
    expect((await api.get(`${registration}/status`)).status.conditions).toContainEqual(
      expect.objectContaining(updated),
    );
    const replaced = await api.update(registration, ({ metadata }) => {
      metadata.labels = { stage: 'retired' };
    });
    expect(replaced.metadata.labels).toEqual({ stage: 'retired' });

    await api.delete(`${comets}/encke`);
    expect((await api.get(comets)).items).toEqual([]);
    await api.create(comets, comet('encke'));
    expect((await api.get(comets)).items).toHaveLength(1);

    const { conditions } = (await api.get(`${registration}/status`)).status;
    const patched = { type: 'Billed', status: 'True', reason: 'Scheduled', message: 'invoice sent' };
    await api.patch(`${registration}/status`, { status: { conditions: [...conditions, patched] } });
    expect((await api.get(`${registration}/status`)).status.conditions).toContainEqual(
      expect.objectContaining(patched),
    );

    const chosen = `${registrations}?labelSelector=${encodeURIComponent('stage=retired')}`;
    await api.delete(chosen);
    await eventually(async () => (await api.get(chosen)).items.length === 0);
  });
});
