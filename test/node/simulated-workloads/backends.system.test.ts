import { afterEach, describe, expect, it } from '@jest/globals';
import { APIService, EndpointSlice, Event, Namespace, Pod, Service } from '@orrery/api';
import type { SimulatedBackendMode } from '@orrery/service';
import type { TestCluster } from '@orrery/testing';
import { startNode } from '../node-pods.fixture.ts';
import { OutgoingConnections } from '../outgoing-connections.fixture.ts';

const backend = { namespace: 'default', name: 'backend' };
const labels = { app: 'backend' };
const mode = (chosen?: string) => ({ annotations: chosen ? { 'simulation.orrery.dev/backend': chosen } : undefined });

let cluster: TestCluster;
let connections: OutgoingConnections;

/** A cluster with a Service that has no pod yet. */
async function start(simulatedBackends?: SimulatedBackendMode): Promise<void> {
  connections = new OutgoingConnections();
  cluster = await startNode({ addOns: true, simulatedBackends });
  const spec = { selector: labels, ports: [{ port: 443 }] };
  await cluster.settle(cluster.api.create(Service, { metadata: backend, spec }));
}

afterEach(async () => {
  await cluster.close();
  connections.restore();
  expect(connections.tried).toEqual([]);
});

const readyCount = (count: number) => (slices: EndpointSlice[]) =>
  slices
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions, targetRef }) => conditions?.ready && targetRef?.name === backend.name).length === count;

async function startPod(): Promise<void> {
  const spec = { containers: [{ name: 'main', image: 'example.com/backend:1' }] };
  await cluster.settle(cluster.api.create(Pod, { metadata: { ...backend, labels }, spec }));
  await cluster.waitForAll(EndpointSlice, readyCount(1));
}

async function warnings(): Promise<Event[]> {
  await cluster.time.advance('1s');
  return (await cluster.settle(cluster.api.list(Event))).items.filter(({ reason }) => reason === 'SimulatedBackend');
}

describe.each(['Mutating', 'Validating'])('a %s webhook whose pods are simulated', (type) => {
  const kind = `${type}WebhookConfiguration`;

  async function configure(chosen?: string, service: object = backend): Promise<void> {
    const webhook = {
      name: 'all.example.com',
      clientConfig: { service },
      rules: [{ operations: ['*'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps', 'pods', 'events'] }],
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
      failurePolicy: 'Fail',
    };
    const path = `/apis/admissionregistration.k8s.io/v1/${kind.toLowerCase()}s`;
    const configuration = { metadata: { name: 'policy', ...mode(chosen) }, webhooks: [webhook] };
    expect(await cluster.raw.post(path, configuration)).toMatchObject({ status: 201 });
  }

  const write = () => cluster.raw.post('/api/v1/namespaces/default/configmaps', { metadata: { generateName: 'a' } });
  const failure = (text: string) => ({ status: 500, body: { message: expect.stringContaining(text) } });

  it('if healthy, allows requests before, while and after its pod is ready, with one warning', async () => {
    await start('healthy');
    await configure();
    expect(await write()).toMatchObject({ status: 201 });
    await startPod();
    expect(await write()).toMatchObject({ status: 201 });
    await cluster.settle(cluster.api.delete(Pod, backend));
    await cluster.waitForAll(EndpointSlice, readyCount(0));
    await cluster.time.advance('6m');
    expect(await write()).toMatchObject({ status: 201 });
    const message = expect.stringContaining('default/backend are simulated: its webhooks allow every request');
    expect(await warnings()).toMatchObject([{ type: 'Warning', involvedObject: { kind, name: 'policy' }, message }]);
  });

  it.each([
    ['healthy', 'unreachable', failure('no route to host')],
    ['unreachable', undefined, failure('no route to host')],
    ['unreachable', 'healthy', { status: 201 }],
    ['healthy', 'misspelt', { status: 201 }],
    ['auto', 'healthy', { status: 201 }],
    ['auto', 'misspelt', failure('are simulated, so the webhook did not run')],
  ] as const)('follows its annotation over the cluster: %s, %s', async (ofCluster, ofObject, response) => {
    await start(ofCluster);
    await startPod();
    await configure(ofObject);
    expect(await write()).toMatchObject(response);
  });

  it.each([
    ['does not exist', { name: 'typo' }, 'service "typo" not found'],
    ['lacks the port', { port: 9443 }, 'no service port 9443'],
    ['waits for endpoints written by hand', { name: 'by-hand' }, 'no endpoints available'],
  ])('fails where its Service %s', async (_, service, message) => {
    await start();
    const byHand = { metadata: { ...backend, name: 'by-hand' }, spec: { ports: [{ port: 443 }] } };
    await cluster.settle(cluster.api.create(Service, byHand));
    await configure(undefined, { ...backend, ...service });
    expect(await write()).toMatchObject(failure(message));
  });

  it('is called where its Service has a real endpoint', async () => {
    await start();
    await cluster.settle(
      cluster.api.create(EndpointSlice, {
        metadata: { ...backend, labels: { 'kubernetes.io/service-name': backend.name } },
        addressType: 'IPv4',
        endpoints: [{ addresses: ['192.0.2.7'] }],
        ports: [{ port: 9443 }],
      }),
    );
    await configure();
    expect(await write()).toMatchObject({ status: 500 });
    expect(connections.tried.splice(0)).toContain('192.0.2.7:9443');
  });
});

describe('a conversion webhook whose pods are simulated', () => {
  const name = 'gauges.example.com';
  const path = (version: string) => `/apis/example.com/${version}/gauges`;
  const gauge = { apiVersion: 'example.com/v2', kind: 'Gauge', metadata: { name: 'one' }, spec: { level: 3 } };

  function define(chosen?: string): Promise<void> {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const webhook = { clientConfig: { service: backend }, conversionReviewVersions: ['v1'] };
    return cluster.define({
      metadata: { name, ...mode(chosen) },
      spec: {
        group: 'example.com',
        names: { kind: 'Gauge', plural: 'gauges' },
        scope: 'Cluster',
        versions: ['v1', 'v2'].map((version) => ({ name: version, served: true, storage: version === 'v1', schema })),
        conversion: { strategy: 'Webhook', webhook },
      },
    });
  }

  it('changes only apiVersion, with one warning', async () => {
    await start();
    await define();
    expect(await cluster.raw.post(path('v2'), gauge)).toMatchObject({ status: 201, body: gauge });
    expect((await cluster.raw.get(`${path('v1')}/one`)).body).toMatchObject({ ...gauge, apiVersion: 'example.com/v1' });
    expect(await warnings()).toMatchObject([{ involvedObject: { kind: 'CustomResourceDefinition', name } }]);
  });

  describe('between versions with different fields', () => {
    const namespace = 'shop';
    const shops = (version: string) => `/apis/example.com/${version}/namespaces/${namespace}/shops`;
    const shop = (version: string, spec: object, metadata = {}) => ({
      apiVersion: `example.com/${version}`,
      kind: 'Shop',
      metadata: { name: 'one', ...metadata },
      spec,
    });
    const merge = (version: string, patch: object) =>
      cluster.raw.request('PATCH', `${shops(version)}/one`, patch, { contentType: 'application/merge-patch+json' });
    const dropping = (field: string) => ({
      status: 500,
      body: { message: expect.stringContaining(`simulated, so the conversion would drop spec.${field}.`) },
    });

    /** `v2` is the preferred version. */
    function defineShops(storage: string, conversion?: object): Promise<void> {
      const version = (name: string, field: string) => {
        const spec = { type: 'object', properties: { [field]: { type: 'integer' }, city: { type: 'string' } } };
        const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
        return { name, served: true, storage: name === storage, schema };
      };
      const webhook = { conversionReviewVersions: ['v1'], clientConfig: { service: backend } };
      return cluster
        .apply({
          apiVersion: 'apiextensions.k8s.io/v1',
          kind: 'CustomResourceDefinition',
          metadata: { name: 'shops.example.com' },
          spec: {
            group: 'example.com',
            names: { kind: 'Shop', plural: 'shops' },
            scope: 'Namespaced',
            versions: [version('v1', 'size'), version('v2', 'replicas')],
            conversion: conversion ?? { strategy: 'Webhook', webhook },
          },
        })
        .then(() => cluster.settle());
    }

    async function startShops(): Promise<void> {
      await start();
      await cluster.settle(cluster.api.create(Namespace, { metadata: { name: namespace }, spec: {} }));
      await defineShops('v1');
    }

    it('rejects a write that would lose a new or a stored field', async () => {
      await startShops();
      expect(await cluster.raw.post(shops('v2'), shop('v2', { replicas: 5 }))).toMatchObject(dropping('replicas'));
      expect(await cluster.raw.post(shops('v1'), shop('v1', { size: 5 }))).toMatchObject({ status: 201 });
      expect(await merge('v2', { spec: { city: 'Oslo' } })).toMatchObject(dropping('size'));
      expect(await merge('v2', { metadata: { labels: { open: 'yes' } } })).toMatchObject({ status: 200 });
      const kept = { body: shop('v1', { size: 5 }, { labels: { open: 'yes' } }), warnings: [] };
      expect(await cluster.raw.get(`${shops('v1')}/one`)).toMatchObject(kept);
      expect((await cluster.raw.get(`${shops('v2')}/one`)).warnings).toEqual([
        expect.stringMatching(/shown without spec.size.*read it as example.com\/v1/),
      ]);

      const lossless = shop('v2', { city: 'Oslo' }, { name: 'two' });
      expect(await cluster.raw.post(shops('v2'), lossless)).toMatchObject({ status: 201, body: lossless });
      await defineShops('v1', { strategy: 'None' });
      expect(await merge('v2', { spec: { city: 'Oslo' } })).toMatchObject({ status: 200 });
    });

    it('keeps objects of an earlier storage version whole until they are deleted', async () => {
      await startShops();
      await cluster.raw.post(shops('v1'), shop('v1', { size: 5 }, { finalizers: ['example.com/close'] }));
      await defineShops('v2');
      const key = { namespace: '', name: namespace };
      await cluster.settle(cluster.api.delete(Namespace, key));
      await cluster.time.advance('5s');
      expect((await cluster.raw.get(`${shops('v1')}/one`)).body).toMatchObject(
        shop('v1', { size: 5 }, { deletionTimestamp: expect.any(String) }),
      );
      expect(await merge('v2', { metadata: { finalizers: null } })).toMatchObject({ status: 200 });
      expect(await cluster.waitFor(Namespace, key, (found) => found === undefined)).toBeUndefined();
    });
  });

  it('fails where the CRD is annotated', async () => {
    await start();
    await define('unreachable');
    const message = expect.stringContaining('conversion webhook for example.com/v2');
    expect(await cluster.raw.post(path('v2'), gauge)).toMatchObject({ status: 500, body: { message } });
  });
});

describe('an APIService whose pods are simulated', () => {
  const key = { namespace: '', name: 'v1.gauges.example.com' };
  const available = (reason: string) =>
    cluster.waitFor(APIService, key, (found) => found?.status?.conditions?.[0]?.reason === reason);

  async function register(): Promise<void> {
    await start();
    const priorities = { groupPriorityMinimum: 100, versionPriority: 100 };
    const spec = { group: 'gauges.example.com', version: 'v1', service: backend, ...priorities };
    await cluster.settle(cluster.api.create(APIService, { metadata: { name: key.name }, spec }));
    expect((await available('SimulatedBackend'))?.status?.conditions).toMatchObject([{ status: 'True' }]);
  }

  it('is available without resources, with one warning', async () => {
    await register();
    await startPod();
    const list = { kind: 'APIResourceList', groupVersion: 'gauges.example.com/v1', resources: [] };
    expect(await cluster.raw.get('/apis/gauges.example.com/v1')).toMatchObject({ status: 200, body: list });
    expect(await cluster.raw.get('/apis/gauges.example.com/v1/gauges')).toMatchObject({ status: 404 });
    expect(await warnings()).toMatchObject([{ involvedObject: { kind: 'APIService', name: key.name } }]);
  });

  it('does not block the deletion of namespaces', async () => {
    await register();
    const bystander = { namespace: '', name: 'bystander' };
    await cluster.settle(cluster.api.create(Namespace, { metadata: { name: bystander.name }, spec: {} }));
    await cluster.settle(cluster.api.delete(Namespace, bystander));
    expect(await cluster.waitFor(Namespace, bystander, (found) => found === undefined)).toBeUndefined();
  });

  it('becomes unavailable when it is annotated', async () => {
    await register();
    await startPod();
    await cluster.settle(
      cluster.api.patch(APIService, key, { type: 'merge', body: { metadata: mode('unreachable') } }),
    );
    await available('FailedDiscoveryCheck');
    expect(await cluster.raw.get('/apis/gauges.example.com/v1')).toMatchObject({ status: 503 });
  });
});
