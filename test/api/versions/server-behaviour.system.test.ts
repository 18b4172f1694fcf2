import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { createInterface } from 'node:readline';
import { createGunzip } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { restartWith } from '../../controllers/versions/restart-with.ts';
import { plainPod } from '../../support/admission-cluster.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { mergePatch } from '../../support/test-namespace.ts';
import { allApis, asTable, startApiServer } from './api-server.ts';

const inDefault = '/api/v1/namespaces/default';
const admission = '/apis/admissionregistration.k8s.io';
const creating = (resource: string) => [
  { operations: ['CREATE'], apiGroups: ['*'], apiVersions: ['*'], resources: [resource] },
];

describe.each(['1.33', '1.36', '1.37', '1.38'])('the API server of version %s', (version) => {
  const isNew = version === '1.37' || version === '1.38';
  let cluster: TestCluster;
  const at = (path: string) => new ResourceRequests(cluster, path);
  const createPod = (name: string, spec: object = {}) =>
    at(`${inDefault}/pods`).create({ metadata: { name }, spec: { ...plainPod, ...spec } });
  const zone = { 'topology.kubernetes.io/zone': 'a' };

  beforeAll(async () => {
    cluster = await startApiServer(version, { https: true });
    await at(`${inDefault}/serviceaccounts`).create({ metadata: { name: 'default' } });
    await at('/api/v1/nodes').create({ metadata: { name: 'n1', labels: zone }, status: { capacity: { cpu: '8' } } });
    await at('/apis/apiextensions.k8s.io/v1/customresourcedefinitions').create({
      metadata: { name: 'notes.example.com' },
      spec: {
        group: 'example.com',
        scope: 'Cluster',
        names: { plural: 'notes', kind: 'Note' },
        versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
      },
    });
    await cluster.settle();
  });
  afterAll(() => cluster.close());

  it.each([
    [`${inDefault}/secrets`, { apiVersion: 'v1', kind: 'Secret' }],
    ['/apis/example.com/v1/notes', { apiVersion: 'example.com/v1', kind: 'Note' }],
  ])('streams the list of %s from 1.34, and in gzip from 1.37', async (collection, type) => {
    await at(collection).create({ ...type, metadata: { name: 'before' } });
    const path = `${collection}?watch=true&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan`;
    const { authority, admin } = cluster.certificates;
    const tls = { ca: authority.certificate, cert: admin.certificate, key: admin.key };
    const request = get(`https://127.0.0.1:${cluster.apiPort}${path}`, {
      ...tls,
      headers: { 'accept-encoding': 'gzip' },
    });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    expect(response.headers['content-encoding']).toBe(isNew ? 'gzip' : undefined);
    const seen: string[] = [];
    for await (const line of createInterface(isNew ? response.pipe(createGunzip()) : response)) {
      const event = JSON.parse(line);
      if (seen.push(event.type ?? event.reason) === 3) break;
      if (event.type === 'BOOKMARK') await at(collection).delete('before');
    }
    response.destroy();
    expect(seen).toEqual(version === '1.33' ? ['Invalid'] : ['ADDED', 'BOOKMARK', 'DELETED']);
  });

  it('prints the scope and versions of CRDs from 1.37', async () => {
    const { body } = await cluster.raw.get(
      '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/notes.example.com',
      asTable,
    );
    const created = expect.stringMatching(/^2026-/);
    expect(body.rows[0].cells.slice(1)).toEqual(
      isNew ? ['Cluster', 'v1(storage)', created, 'example.com', 'Note', '', true] : [created],
    );
  });

  it('calls no webhook for a review from 1.37', async () => {
    const clientConfig = { service: { namespace: 'default', name: 'missing' } };
    await at(`${admission}/v1/validatingwebhookconfigurations`).create({
      metadata: { name: 'broken' },
      webhooks: [
        {
          name: 'broken.example.com',
          rules: creating('tokenreviews'),
          clientConfig,
          sideEffects: 'None',
          admissionReviewVersions: ['v1'],
        },
      ],
    });
    const { status } = await cluster.raw.post('/apis/authentication.k8s.io/v1/tokenreviews', { spec: { token: 'a' } });
    expect(status).toBe(isNew ? 201 : 500);
  });

  it("copies the node's zone to a pod from 1.35", async () => {
    expect((await createPod('zoned', { nodeName: 'n1' })).metadata.labels).toEqual(
      version === '1.33' ? undefined : zone,
    );
  });

  it('from 1.36, resizes a whole pod only on a node that declares the feature', async () => {
    await createPod('resized', { nodeName: 'n1', resources: { requests: { cpu: '1' } } });
    const patch = { spec: { resources: { requests: { cpu: '2' } } } };
    const resize = () => cluster.raw.request('PATCH', `${inDefault}/pods/resized/resize`, patch, mergePatch);
    expect((await resize()).status).toBe(version === '1.33' ? 200 : 403);
    await at('/api/v1/nodes').patch('n1/status', {
      status: { declaredFeatures: ['InPlacePodLevelResourcesVerticalScaling'] },
    });
    await cluster.settle();
    expect((await resize()).status).toBe(200);
  });

  it('reports the resourceVersion of a binding, an eviction and a deletion from 1.38', async () => {
    const metadata = { name: 'short-lived' };
    await createPod(metadata.name);
    await at(`${inDefault}/configmaps`).create({ metadata });
    for (const write of [
      () => at(`${inDefault}/bindings`).create({ metadata, target: { name: 'n1' } }),
      () => at(`${inDefault}/pods/short-lived/eviction`).create({ metadata, deleteOptions: { gracePeriodSeconds: 0 } }),
      () => at(`${inDefault}/configmaps`).delete(metadata.name),
    ]) {
      const status = await write();
      expect(status.metadata).toEqual(version === '1.38' ? (await at(`${inDefault}/pods`).list()).metadata : {});
    }
  });

  it('responds with 400 to options of a deletion that it cannot decode, from 1.35', async () => {
    const { status } = await cluster.raw.request('DELETE', `${inDefault}/configmaps/none`, { dryRun: 'All' });
    expect(status).toBe(version === '1.33' ? 500 : 400);
  });

  it('from 1.38, has a Status for an unknown path, and 422 for a get with a malformed resourceVersion', async () => {
    const unknown = await cluster.raw.get('/apis/nothing.example/v1/things');
    const malformed = await cluster.raw.get(`${inDefault}?resourceVersion=abc`);
    expect([unknown.status, unknown.body?.reason, malformed.status]).toEqual(
      version === '1.38' ? [404, 'NotFound', 422] : [404, undefined, 500],
    );
  });

  it("lists the values of enums in OpenAPI, also those that a type takes from another's", async () => {
    const { schemas } = (await cluster.raw.get('/openapi/v3/apis/discovery.k8s.io/v1')).body.components;
    expect(schemas['io.k8s.api.discovery.v1.EndpointSlice'].properties.addressType.enum).toEqual([
      'FQDN',
      'IPv4',
      'IPv6',
    ]);
  });

  it('binds no pod to a name that no node can have, from 1.37', async () => {
    const { metadata } = await createPod('misbound');
    const binding = { metadata: { name: metadata.name }, target: { name: 'Node 3' } };
    expect((await cluster.raw.post(`${inDefault}/bindings`, binding)).status).toBe(isNew ? 500 : 201);
  });

  it('takes an empty overhead for none from 1.38', async () => {
    const pod = { metadata: { name: 'light' }, spec: { ...plainPod, overhead: {} } };
    expect((await cluster.raw.post(`${inDefault}/pods`, pod)).status).toBe(version === '1.38' ? 201 : 403);
  });

  it('counts the generations of a ClusterTrustBundle from 1.38', async () => {
    const bundle = { metadata: { name: 'ca' }, spec: { trustBundle: cluster.certificates.authority.certificate } };
    const { status, body } = await cluster.raw.post('/apis/certificates.k8s.io/v1/clustertrustbundles', bundle);
    expect([status, body?.metadata?.generation]).toEqual([isNew ? 201 : 404, version === '1.38' ? 1 : undefined]);
  });

  it('warns of a DeviceTaintRule for all devices from 1.38', async () => {
    const rule = { metadata: { name: 'all' }, spec: { deviceSelector: {}, taint: { key: 'a', effect: 'NoSchedule' } } };
    const { warnings } = await cluster.raw.post('/apis/resource.k8s.io/v1/devicetaintrules', rule);
    expect(warnings).toHaveLength(version === '1.38' ? 1 : 0);
  });
});

it.each([
  ['1.33', 'v1alpha1', true],
  ['1.35', 'v1beta1', true],
  ['1.35', 'v1beta1', false],
])('on %s, a %s MutatingAdmissionPolicy takes effect if its gate is on: %s', async (version, apiVersion, isOn) => {
  const cluster = await startApiServer(version, {
    ...allApis,
    featureGates: isOn ? { MutatingAdmissionPolicy: true } : {},
  });
  const create = (path: string, spec?: object) =>
    new ResourceRequests(cluster, path).create({ metadata: { name: 'a' }, spec });
  try {
    await create(`${admission}/${apiVersion}/mutatingadmissionpolicies`, {
      matchConstraints: { resourceRules: creating('configmaps') },
      reinvocationPolicy: 'Never',
      mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression: 'Object{data: {"a": "b"}}' } }],
    });
    await create(`${admission}/${apiVersion}/mutatingadmissionpolicybindings`, { policyName: 'a' });
    expect((await create(`${inDefault}/configmaps`)).data).toEqual(isOn ? { a: 'b' } : undefined);
  } finally {
    await cluster.close();
  }
});

it('a pod from before the default protocol of probes can still be updated', async () => {
  await using cluster = await startApiServer('1.37');
  await cluster.raw.post(`${inDefault}/serviceaccounts`, { metadata: { name: 'default' } });
  const pods = new ResourceRequests(cluster, `${inDefault}/pods`);
  const containers = [{ name: 'a', image: 'a', livenessProbe: { httpGet: { port: 80 } } }];
  await pods.create({ metadata: { name: 'old' }, spec: { containers } });
  await restartWith(cluster, 'apiserver-1', { kubernetesVersion: '1.38' });
  const { spec } = await pods.patch('old', { metadata: { labels: { a: 'b' } } });
  expect(spec.containers[0].livenessProbe.httpGet.protocol).toBe('HTTP1');
});
