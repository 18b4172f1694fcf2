/** @ordered */
import { once } from 'node:events';
import http from 'node:http';
import tls from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  type ApiObject,
  CustomResourceDefinition,
  type Draft,
  EndpointSlice,
  Event,
  Ingress,
  IngressClass,
  type ResourceType,
  Secret,
  Service,
} from '@orrery/api';
import { CertificateAuthority } from '@orrery/certificates';
import type { TestCluster } from '@orrery/testing';
import {
  defineGatewayApi,
  Gateway,
  gatewayGroup,
  gatewaySpec,
  HttpRoute,
  ingress,
  keyFor,
  ReferenceGrant,
  waysIn,
} from '../support/ingress.fixture.ts';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const host = '127.0.0.1';
const shared = keyFor('orrery-ingress', 'kube-system');
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startQuietCluster(waysIn());
});
afterAll(() => cluster.close());

async function done(write: Promise<unknown>): Promise<void> {
  await cluster.settle(write);
  await cluster.time.advance('1s');
}

/** Creates an object, and answers it as the controllers leave it. */
async function given<T extends ApiObject>(type: ResourceType<T>, draft: Draft<T>): Promise<T | undefined> {
  await done(cluster.api.create(type, draft));
  return cluster.settle(cluster.api.get(type, keyFor(draft.metadata.name ?? '', draft.metadata.namespace ?? '')));
}

async function portBehind(key = shared, port = 80): Promise<number | undefined> {
  const slice = await cluster.settle(cluster.api.get(EndpointSlice, key));
  return slice?.ports?.find(({ name }) => name === `port-${port}`)?.port;
}

/** No Service has endpoints here, so 503 means that a route was found. */
async function statusOf(name: string, key = shared): Promise<number> {
  const port = await portBehind(key);
  expect(port).toBeDefined();
  const [response] = await once(http.get({ host, port, headers: { host: name }, agent: false }), 'response');
  return response.resume().statusCode;
}

async function warningsOf(name: string): Promise<string> {
  const { items } = await cluster.settle(cluster.api.list(Event, { fieldSelector: `involvedObject.name=${name}` }));
  return items.map(({ reason, message }) => `${reason}: ${message}`).join('\n');
}

describe('Ingresses', () => {
  it('of another class get neither an address nor a port', async () => {
    expect((await given(Ingress, ingress('foreign', { ingressClassName: 'other' })))?.status).toEqual({
      loadBalancer: {},
    });
    expect(await portBehind()).toBeUndefined();
  });

  it('without a class get an address, and no node port', async () => {
    expect((await given(Ingress, ingress('shop')))?.status.loadBalancer).toEqual({ ingress: [{ ip: '10.243.1.1' }] });
    expect([await statusOf('shop.test'), await statusOf('foreign.test')]).toEqual([503, 404]);
    expect(await warningsOf('shop')).toBe('InvalidBackend: the Service default/shop does not exist');
    expect(
      (await cluster.settle(cluster.api.get(Service, shared)))?.spec.ports?.filter(({ nodePort }) => nodePort),
    ).toEqual([]);
  });

  it('say why a certificate is broken while the others go on, and take the mended one', async () => {
    const authority = await CertificateAuthority.create('test');
    const [good, bad] = [await authority.issue({ commonName: 'good' }), await authority.issue({ commonName: 'bad' })];
    for (const [name, { certificate }] of Object.entries({ bad, good, junk: { certificate: 'junk' } })) {
      await given(Secret, {
        metadata: keyFor(name),
        type: 'kubernetes.io/tls',
        stringData: { 'tls.crt': certificate, 'tls.key': good.key },
      });
      await given(Ingress, ingress(name, { tls: [{ secretName: name }] }));
    }
    const shown = async (servername: string) => {
      const socket = tls.connect({ host, port: await portBehind(shared, 443), servername, rejectUnauthorized: false });
      await once(socket, 'secureConnect');
      return socket.end().resume().getPeerCertificate().subject.CN;
    };
    expect(await warningsOf('bad')).toContain(
      'InvalidCertificate: in the Secret default/bad, tls.key does not belong to tls.crt',
    );
    expect(await warningsOf('junk')).toContain('tls.crt is not usable');
    expect(await shown('good.test')).toBe('good');
    await done(
      cluster.api.patch(Secret, keyFor('bad'), { type: 'merge', body: { stringData: { 'tls.key': bad.key } } }),
    );
    expect(await shown('bad.test')).toBe('bad');
  });

  it('leave a path to the older rule, and other hosts to a default backend', async () => {
    const backend = { resource: { kind: 'Bucket', name: 'b' } };
    const rules = [{ host: 'shop.test', http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }];
    await given(Ingress, ingress('rival', { ...ingress('shop').spec, rules, defaultBackend: backend }));
    expect(await warningsOf('rival')).toContain('Conflict: an older rule serves shop.test/');
    expect(await statusOf('anything.test')).toBe(500);
    expect(await statusOf('shop.test')).toBe(503);
  });

  it('are served again after a crash', async () => {
    await cluster.crash('ingress-controller-1');
    await cluster.start('ingress-controller-1');
    await cluster.time.advance('1s');
    expect(await statusOf('shop.test')).toBe(503);
  });

  it("without a class go to another controller's default class, and the ports close", async () => {
    const annotations = { 'ingressclass.kubernetes.io/is-default-class': 'true' };
    await given(IngressClass, { metadata: { name: 'other', annotations }, spec: { controller: 'example.com/other' } });
    await cluster.waitFor(Ingress, keyFor('shop'), (found) => found?.status.loadBalancer?.ingress === undefined);
    await cluster.waitFor(Service, shared, (found) => found === undefined);
    await expect(statusOf('shop.test')).rejects.toThrow('ECONNREFUSED');
  });
});

describe('the Gateway API', () => {
  const door = keyFor('gateway-door');
  const reasons = (object: { status?: object } | undefined) =>
    JSON.stringify(object?.status).match(/(?<="reason":")\w+/g);
  const route = (name: string, spec: object) =>
    given(HttpRoute, { metadata: keyFor(name), spec: { parentRefs: [{ name: 'door' }], ...spec } });
  beforeAll(() => defineGatewayApi(cluster));

  it('gives a Gateway its address, whatever is wrong with some of its listeners', async () => {
    const selector = { matchExpressions: [{ key: 'a', operator: 'Odd' }] };
    const spec = gatewaySpec(
      { hostname: '*.test' },
      { port: 81, allowedRoutes: { namespaces: { from: 'Selector', selector } } },
      { protocol: 'UDP' },
      { hostname: 'a.test', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'junk' }] } },
    );
    const gateway = await given(Gateway, {
      metadata: keyFor('door'),
      spec: { ...spec, addresses: [{ value: '10.243.1.7' }] },
    });
    expect(gateway?.status).toMatchObject({ addresses: [{ value: '10.243.1.7' }] });
    expect(reasons(gateway)).toEqual(
      expect.arrayContaining(['ListenersNotValid', 'UnsupportedProtocol', 'InvalidCertificateRef']),
    );
  });

  it.each<[string, object]>([
    ['NoMatchingParent', { parentRefs: [{ name: 'door', sectionName: 'none' }] }],
    ['NotAllowedByListeners', { parentRefs: [{ name: 'door', port: 81 }] }],
    ['NoMatchingListenerHostname', { hostnames: ['a.example'] }],
    ['UnsupportedValue', { rules: [{ filters: [{ type: 'RequestMirror' }] }] }],
    ['BackendNotFound', { hostnames: ['a.test'], rules: [{ backendRefs: [{ name: 'none', port: 80 }] }] }],
  ])('tells a route: %s', async (reason, spec) => {
    expect(reasons(await route(reason.toLowerCase(), spec))).toContain(reason);
  });

  it('leads into another namespace only with a grant there', async () => {
    const metadata = keyFor('far', 'kube-public');
    await given(Service, { metadata, spec: { ports: [{ port: 80 }] } });
    expect(reasons(await route('far', { rules: [{ backendRefs: [{ ...metadata, port: 80 }] }] }))).toContain(
      'RefNotPermitted',
    );
    expect(await statusOf('far.test', door)).toBe(500);
    const from = [{ group: gatewayGroup, kind: 'HTTPRoute', namespace: 'default' }];
    await given(ReferenceGrant, { metadata, spec: { from, to: [{ group: '', kind: 'Service' }] } });
    expect(await statusOf('far.test', door)).toBe(503);
  });

  it("does not take a user's Service", async () => {
    const service = await given(Service, { metadata: keyFor('gateway-mine'), spec: { ports: [{ port: 1 }] } });
    expect(JSON.stringify(await given(Gateway, { metadata: keyFor('mine'), spec: gatewaySpec({}) }))).toContain(
      'taken by another Service',
    );
    expect(await cluster.settle(cluster.api.get(Service, keyFor('gateway-mine')))).toEqual(service);
  });

  it('ends with its definitions', async () => {
    await done(cluster.api.delete(CustomResourceDefinition, keyFor(`httproutes.${gatewayGroup}`, '')));
    await expect(statusOf('far.test', door)).rejects.toThrow('ECONNREFUSED');
  });
});
