import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { encodeProtobuf, protobufMediaType } from '@orrery/api';
import { kubernetesVersions, Pod } from '@orrery/api/objects';
import type { DynamicClient } from '@orrery/client';
import { ClusterSnapshot, startCluster, type TestCluster, type TestClusterOptions } from '@orrery/testing';

const bare = {
  services: ['storage', 'apiserver'],
  settings: { apiserver: { admission: { disable: ['ServiceAccount'] } } },
} as const;
const pods = '/api/v1/namespaces/default/pods';
const podWith = (spec: object, name = 'web') => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: { containers: [{ name: 'web', image: 'web' }], ...spec },
});
const stopSignal = {
  os: { name: 'linux' },
  containers: [{ name: 'web', image: 'web', lifecycle: { stopSignal: 'SIGUSR1' } }],
};

describe('clusters of all versions in one process', () => {
  const clusters = new Map<string, TestCluster>();
  beforeAll(async () => {
    for (const version of kubernetesVersions) clusters.set(version, await startCluster({ ...bare, version }));
  });
  afterAll(() => Promise.all([...clusters.values()].map((cluster) => cluster.close())));

  /** The minor versions for which `test` holds. */
  async function where(test: (raw: TestCluster['raw']) => Promise<unknown>): Promise<string> {
    const found: string[] = [];
    for (const [version, { raw }] of clusters) if (await test(raw)) found.push(version.slice(2));
    return found.join(' ');
  }

  it('report their own version', async () => {
    for (const [version, { raw }] of clusters) {
      const gitVersion = expect.stringContaining(`v${version}.0+orrery`);
      expect((await raw.get('/version')).body).toMatchObject({ minor: version.slice(2), gitVersion });
    }
  });

  it.each([
    ['storage.k8s.io/v1', 'volumeattributesclasses', '34 35 36 37 38'],
    ['admissionregistration.k8s.io/v1', 'mutatingadmissionpolicies', '36 37 38'],
    ['certificates.k8s.io/v1', 'clustertrustbundles', '37 38'],
  ])('serve and discover %s %s in %s', async (api, resource, expected) => {
    expect(await where(async (raw) => (await raw.get(`/apis/${api}/${resource}`)).status === 200)).toBe(expected);
    expect(await where(async (raw) => (await raw.get(`/apis/${api}`)).text.includes(resource))).toBe(expected);
  });

  it('describe their own fields in OpenAPI, under their own hashes, without dangling references', async () => {
    const urls = new Set<string>();
    const withField = await where(async (raw) => {
      urls.add((await raw.get('/openapi/v3')).body.paths['api/v1'].serverRelativeURL);
      const { body, text } = await raw.get('/openapi/v2');
      const referenced = new Set([...text.matchAll(/"#\/definitions\/([^"]+)"/g)].map(([, name = '']) => name));
      expect([...referenced].filter((name) => !(name in body.definitions))).toEqual([]);
      return (await raw.get('/openapi/v3/api/v1')).body.components.schemas['io.k8s.api.core.v1.PodSpec'].properties
        .workloadRef;
    });
    expect([withField, urls.size]).toEqual(['35', kubernetesVersions.length]);
  });

  it('do not know a later field, drop it while its gate is off, and then keep it', async () => {
    const pod = podWith({ hostnameOverride: 'db' });
    const path = `${pods}?dryRun=All`;
    const apply = { contentType: 'application/apply-patch+yaml' };
    expect(await where(async (raw) => (await raw.post(path, pod)).body.spec.hostnameOverride)).toBe('35 36 37 38');
    expect(await where(async (raw) => (await raw.post(path, pod)).warnings[0])).toBe('33');
    expect(await where(async (raw) => (await raw.post(`${path}&fieldValidation=Strict`, pod)).status === 400)).toBe(
      '33',
    );
    expect(
      await where(async (raw) =>
        (await raw.request('PATCH', `${pods}/web?dryRun=All&fieldManager=m`, pod, apply)).text.includes(
          'not declared in schema',
        ),
      ),
    ).toBe('33');
  });

  it("skip a newer client's protobuf fields silently", async () => {
    const body = encodeProtobuf(podWith({ hostnameOverride: 'db' }));
    const response = await clusters
      .get('1.33')
      ?.raw.post(`${pods}?dryRun=All`, body, { contentType: protobufMediaType });
    expect([response?.status, response?.warnings, response?.body.spec.hostnameOverride]).toEqual([201, [], undefined]);
  });

  it('give no manager the fields that Go always writes', async () => {
    const labels = { app: 'db' };
    const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podWith({}).spec } };
    for (const { raw } of clusters.values()) {
      const { body } = await raw.post('/apis/apps/v1/namespaces/default/statefulsets', {
        metadata: { name: 'db' },
        spec,
      });
      expect(JSON.stringify(body.metadata.managedFields)).not.toMatch(/f:serviceName|f:creationTimestamp/);
    }
  });

  it('serve their past in their own version', async () => {
    const past = await clusters.get('1.37')?.at('now');
    expect((await (past?.api as DynamicClient | undefined)?.discover())?.resources).toContainEqual(
      expect.objectContaining({ version: 'v1', kind: 'ClusterTrustBundle' }),
    );
  });
});

describe('a cluster', () => {
  const started: TestCluster[] = [];
  afterEach(() => Promise.all(started.splice(0).map((cluster) => cluster.close())));
  async function start(options: TestClusterOptions): Promise<TestCluster> {
    const cluster = await startCluster({ ...bare, ...options });
    started.push(cluster);
    return cluster;
  }
  const label = ({ api }: TestCluster) =>
    api.patch(
      Pod,
      { namespace: 'default', name: 'web' },
      { type: 'merge', body: { metadata: { labels: { a: 'b' } } } },
      { fieldValidation: 'Strict' },
    );

  it.each([
    [{ version: '1.37' }, undefined],
    [{ version: '1.37', featureGates: { ContainerStopSignals: true } }, 'SIGUSR1'],
  ])('with %j stores an alpha field as %s', async (options, expected) => {
    const { body } = await (await start(options)).raw.post(pods, podWith(stopSignal));
    expect(body.spec.containers[0].lifecycle?.stopSignal).toBe(expected);
  });

  it('keeps a disabled field in the objects that already use it', async () => {
    const before = await start({ version: '1.36', featureGates: { ContainerStopSignals: true } });
    await before.raw.post(pods, podWith(stopSignal));
    const after = await start({ from: await before.snapshot(), version: '1.37', featureGates: {} });
    expect((await label(after)).spec.containers[0]?.lifecycle?.stopSignal).toBe('SIGUSR1');
  });

  it.each([
    ['1.36', undefined],
    [undefined, 'SIGUSR1'],
  ])('from a snapshot file of the version %s stores an alpha field as %s', async (kubernetesVersion, expected) => {
    const { content } = await (await start({ version: '1.36' })).snapshot();
    expect(content.kubernetesVersion).toBe('1.36');
    const file = new ClusterSnapshot({ ...content, kubernetesVersion }, {}).toBytes();
    const { raw } = await start({ from: ClusterSnapshot.fromBytes(file) });
    const { body } = await raw.post(pods, podWith(stopSignal));
    expect(body.spec.containers[0].lifecycle?.stopSignal).toBe(expected);
  });

  it('can update a StatefulSet whose strategy has been disabled', async () => {
    const sets = '/apis/apps/v1/namespaces/default/statefulsets';
    const template = { metadata: { labels: { app: 'db' } }, spec: podWith({}).spec };
    const spec = { selector: { matchLabels: { app: 'db' } }, template, updateStrategy: { type: 'Recreate' } };
    const before = await start({ version: '1.38' });
    await before.raw.post(sets, { metadata: { name: 'db' }, spec });
    const { raw } = await start({
      from: await before.snapshot(),
      featureGates: { StatefulSetRecreateStrategy: false },
    });
    expect(
      (await raw.request('PUT', `${sets}/db`, { metadata: { name: 'db' }, spec: { ...spec, replicas: 2 } })).status,
    ).toBe(200);
    expect((await raw.post(sets, { metadata: { name: 'new' }, spec })).status).toBe(422);
  });

  it('can update an object with a field that its version has removed', async () => {
    const before = await start({ version: '1.35', featureGates: { GenericWorkload: true } });
    const workloadRef = { name: 'training', podGroup: 'workers' };
    expect((await before.raw.post(pods, podWith({ workloadRef }))).body.spec.workloadRef).toEqual(workloadRef);
    const after = await start({ from: await before.snapshot(), version: '1.36' });
    expect((await label(after)).spec).not.toHaveProperty('workloadRef');
  });

  it('from a saved snapshot has its version, and rejects an earlier one', async () => {
    const from = ClusterSnapshot.fromBytes((await (await start({ version: 'v1.37' })).snapshot()).toBytes());
    expect((await (await start({ from })).raw.get('/version')).body.minor).toBe('37');
    await expect(start({ from, version: '1.35' })).rejects.toThrow('Kubernetes 1.37 cannot be downgraded to 1.35');
    await expect((await start({ version: '1.36' })).restore(from)).rejects.toThrow(
      'Kubernetes 1.37 cannot be downgraded to 1.36',
    );
  });

  it.each([
    [{ version: '1.29' }, 'the known ones are 1.33'],
    [{ version: 1.35 }, 'version must be a string such as "1.35"'],
    [{ featureGates: 'ImageVolume=true' }, 'featureGates must be like { ImageVolume: true }'],
    [{ featureGates: { ImageVolume: 'false' } }, 'featureGates.ImageVolume must be true or false'],
  ])('rejects %j', (options, message) => expect(start(options as object)).rejects.toThrow(message));
});
