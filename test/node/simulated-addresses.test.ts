import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { APIService, EndpointSlice, Pod, Service } from '@orrery/api';
import type { RawAnswer, TestCluster } from '@orrery/testing';
import { NodePods, startNode } from './node-pods.fixture.ts';
import { OutgoingConnections } from './outgoing-connections.fixture.ts';

const namespace = 'default';
const webhooks = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';

/** Simulated pods have addresses like `10.244.0.5`, which on the machine's network are nobody's or another cluster's. */
describe('the address of a simulated pod [ordered]', () => {
  let cluster: TestCluster;
  let connections: OutgoingConnections;
  let podIp: string;

  beforeAll(async () => {
    connections = new OutgoingConnections();
    cluster = await startNode();
    const spec = { selector: { app: 'web' }, ports: [{ port: 443 }] };
    await cluster.settle(cluster.api.create(Service, { metadata: { namespace, name: 'web' }, spec }));
    const metadata = { namespace, name: 'web', labels: { app: 'web' } };
    const containers = [{ name: 'web', image: 'hello:1' }];
    await cluster.settle(cluster.api.create(Pod, { metadata, spec: { nodeName: 'node-1', containers } }));
    await cluster.waitForAll(EndpointSlice, (slices) => slices.some(({ endpoints }) => isReady(endpoints)));
    podIp = (await new NodePods(cluster).existing('web')).status.podIP ?? '';
  });
  afterEach(() => {
    expect(connections.tried.splice(0)).toEqual([]);
  });
  afterAll(async () => {
    await cluster.close();
    connections.restore();
  });

  const isReady = (endpoints: EndpointSlice['endpoints']) =>
    (endpoints ?? []).some(({ conditions, targetRef }) => conditions?.ready && targetRef?.name === 'web');
  const noRoute = (address: string) => `dial tcp ${address}: connect: no route to host`;
  const proxied = (path: string) => cluster.raw.get(`/api/v1/namespaces/${namespace}/${path}/proxy/`);
  const unreachable = (address: string) => ({
    status: 503,
    body: { reason: 'ServiceUnavailable', message: `error trying to reach service: ${noRoute(address)}` },
  });

  it('has no route from the proxies of the API', async () => {
    expect(podIp).toMatch(/^10\.244\.0\./);
    expect(await proxied('pods/web:8080')).toMatchObject(unreachable(`${podIp}:8080`));
    expect(await proxied('services/https:web:443')).toMatchObject(unreachable(`${podIp}:443`));
  });

  it('is no more reachable where a user repeats it in an endpoint', async () => {
    await writeEndpoint('repeated', podIp);
    expect(await proxied('services/repeated')).toMatchObject(unreachable(`${podIp}:80`));
  });

  it('is that of the API server as well, for pods', async () => {
    const answer = await proxied('services/https:kubernetes:https');
    expect(answer).toMatchObject({ status: 503 });
    expect(answer.body.message).toContain('connect: no route to host');
  });

  it('makes webhooks fail, as their policy says', async () => {
    const called = `failed calling webhook "web.example.com": failed to call webhook: Post "https://web.default.svc:443/?timeout=10s": ${noRoute(`${podIp}:443`)}`;
    await configureWebhook('Fail');
    expect(await createConfigMap('refused')).toMatchObject({
      status: 500,
      body: { message: expect.stringContaining(called) },
    });
    await cluster.raw.request('DELETE', `${webhooks}/web`);
    await configureWebhook('Ignore');
    expect(await createConfigMap('taken')).toMatchObject({ status: 201 });
    await cluster.raw.request('DELETE', `${webhooks}/web`);
  });

  it('serves no API', async () => {
    const name = 'v1.sky.example.com';
    const service = { namespace, name: 'web', port: 443 };
    const spec = { group: 'sky.example.com', version: 'v1', service, insecureSkipTLSVerify: true };
    const priorities = { groupPriorityMinimum: 100, versionPriority: 100 };
    await cluster.settle(cluster.api.create(APIService, { metadata: { name }, spec: { ...spec, ...priorities } }));
    const found = await cluster.waitFor(APIService, { namespace: '', name }, (one) => Boolean(one?.status?.conditions));
    const url = `https://${podIp}:443/apis/sky.example.com/v1`;
    expect(found?.status?.conditions).toMatchObject([
      {
        type: 'Available',
        status: 'False',
        reason: 'FailedDiscoveryCheck',
        message: `failing or missing response from ${url}: Get "${url}": ${noRoute(`${podIp}:443`)}`,
      },
    ]);
    const answer = await cluster.raw.get('/apis/sky.example.com/v1/comets');
    expect([answer.status, answer.text]).toEqual([503, 'service unavailable\n']);
    await cluster.raw.request('DELETE', `/apis/apiregistration.k8s.io/v1/apiservices/${name}`);
  });

  it('stays unreachable while endpoints outlive their pod', async () => {
    await cluster.stop('controller-manager-1');
    await cluster.raw.request('DELETE', `/api/v1/namespaces/${namespace}/pods/web?gracePeriodSeconds=0`);
    await cluster.waitFor(Pod, { namespace, name: 'web' }, (pod) => pod === undefined);
    expect(await proxied('services/https:web:443')).toMatchObject(unreachable(`${podIp}:443`));
  });

  it('is not taken for one that a user has written by hand', async () => {
    const own = '10.244.200.1';
    await writeEndpoint('by-hand', own);
    expect(await proxied('services/by-hand')).toMatchObject({ status: 503 });
    expect(connections.tried.splice(0)).toEqual([`${own}:80`]);
  });

  it('has a kubelet behind it that does not listen on the usual port of the machine', async () => {
    await new NodePods(cluster).create('logs');
    await cluster.waitFor(Pod, { namespace, name: 'logs' }, (pod) => pod?.status.phase === 'Running');
    const answer = await cluster.raw.get(`/api/v1/namespaces/${namespace}/pods/logs/log`);
    expect(answer).toMatchObject({ status: 503 });
  });

  /** A Service without selector, and its endpoint. */
  async function writeEndpoint(name: string, address: string): Promise<void> {
    const ports = [{ name: 'http', port: 80 }];
    await cluster.settle(cluster.api.create(Service, { metadata: { namespace, name }, spec: { ports } }));
    const labels = { 'kubernetes.io/service-name': name };
    const slice = {
      metadata: { namespace, name, labels },
      addressType: 'IPv4',
      endpoints: [{ addresses: [address] }],
      ports,
    };
    await cluster.settle(cluster.api.create(EndpointSlice, slice));
  }

  function configureWebhook(failurePolicy: 'Fail' | 'Ignore'): Promise<RawAnswer> {
    const rule = { operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] };
    const webhook = {
      name: 'web.example.com',
      clientConfig: { service: { namespace, name: 'web' } },
      rules: [rule],
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
      failurePolicy,
    };
    return cluster.raw.post(webhooks, { metadata: { name: 'web' }, webhooks: [webhook] });
  }

  function createConfigMap(name: string): Promise<RawAnswer> {
    return cluster.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, { metadata: { name } });
  }
});
