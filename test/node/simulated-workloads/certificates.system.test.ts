import { createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:tls';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import {
  APIService,
  CustomResourceDefinition,
  Event,
  Lease,
  MutatingWebhookConfiguration,
  Pod,
  Secret,
  ValidatingWebhookConfiguration,
} from '@orrery/api';
import type { TestCluster } from '@orrery/testing';
import {
  Certificate,
  type CertManagerObject,
  ClusterIssuer,
  createCertManagerPod,
  defineCertManager,
  Issuer,
} from '../../support/cert-manager.fixture.ts';
import { secretUser } from '../../support/secrets.fixture.ts';
import { conditionOf, startNode } from '../node-pods.fixture.ts';

const keyFor = (name: string) => ({ namespace: 'default', name });
const globalKey = (name: string) => ({ namespace: '', name });
const decode = (base64 = '') => Buffer.from(base64, 'base64').toString();
const readyOf = (object: CertManagerObject | undefined) => conditionOf(object?.status, 'Ready');
const host = 'hook.default.svc';
let cluster: TestCluster;

const createIssuer = (name: string, spec: object) =>
  cluster.settle(cluster.api.create(Issuer, { metadata: keyFor(name), spec }));
const secret = (name: string) => cluster.settle(cluster.api.get(Secret, keyFor(name)));
const change = (name: string, spec: object) =>
  cluster.settle(cluster.api.patch(Certificate, keyFor(name), { type: 'merge', body: { spec } }));

function request(name: string, more: object = {}) {
  const spec = {
    secretName: name,
    dnsNames: [host],
    issuerRef: { name: 'self' },
    privateKey: { algorithm: 'ECDSA' },
    ...more,
  };
  return cluster.settle(cluster.api.create(Certificate, { metadata: keyFor(name), spec }));
}

async function issued(name: string, revision = 1) {
  await cluster.waitFor(
    Certificate,
    keyFor(name),
    (one) =>
      one?.status?.revision === revision &&
      readyOf(one)?.status === 'True' &&
      readyOf(one)?.observedGeneration === one.metadata.generation,
  );
  const { data = {}, type, metadata } = (await secret(name)) ?? {};
  expect(type).toBe('kubernetes.io/tls');
  const cert = decode(data['tls.crt']);
  return { cert, key: decode(data['tls.key']), ca: decode(data['ca.crt']), leaf: new X509Certificate(cert), metadata };
}

function warned(name: string, text: string) {
  return cluster.waitForAll(Event, (all) =>
    all.some(
      ({ type, involvedObject, message }) =>
        type === 'Warning' && involvedObject.name === name && message?.includes(text),
    ),
  );
}

/** Rejects unless a client that trusts `ca` accepts the server. */
async function handshake({ cert, key }: { cert: string; key: string }, ca: string): Promise<void> {
  const server = createServer({ cert, key }, (socket) => socket.on('error', () => {})).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, servername: host, ca });
  try {
    await once(client, 'secureConnect');
  } finally {
    client.destroy();
    server.close();
  }
}

describe('a simulated cert-manager, in a cluster whose clock is ahead', () => {
  beforeAll(async () => {
    cluster = await startNode({ addOns: true, time: 'real' });
    await cluster.clock.advance('10m');
    await defineCertManager(cluster);
    await createCertManagerPod(cluster, [
      '--cluster-resource-namespace=$(POD_NAMESPACE)',
      '--enable-certificate-owner-ref=true',
    ]);
    await createIssuer('self', { selfSigned: {} });
  });
  afterAll(() => cluster.close());

  it.each([
    ['default', undefined, 'RSA PRIVATE KEY', { modulusLength: 2048 }],
    ['p384', { algorithm: 'ECDSA', size: 384 }, 'EC PRIVATE KEY', { namedCurve: 'secp384r1' }],
    ['p521', { algorithm: 'ECDSA', size: 521, encoding: 'PKCS8' }, 'PRIVATE KEY', { namedCurve: 'secp521r1' }],
    ['ed25519', { algorithm: 'Ed25519' }, 'PRIVATE KEY', {}],
  ])(
    'issues a self-signed certificate that TLS accepts now, with the key %s',
    async (name, privateKey, label, details) => {
      await request(name, { privateKey });
      const pair = await issued(name);
      expect(pair.key).toContain(`BEGIN ${label}`);
      expect(createPrivateKey(pair.key).asymmetricKeyDetails).toMatchObject(details);
      expect(Date.parse(pair.leaf.validTo) - Date.parse(pair.leaf.validFrom)).toBe(90 * 86_400_000);
      expect(pair.leaf.verify(pair.leaf.publicKey)).toBe(true);
      await handshake(pair, pair.ca);
    },
  );

  it('issues through a chain of CAs that is created in any order', async () => {
    await request('leaf', {
      issuerRef: { name: 'team' },
      commonName: '#1',
      subject: { organizations: ['Shop'], countries: ['NL'] },
      ipAddresses: ['10.0.0.1', 'fd00::1'],
      uris: ['spiffe://shop/web'],
      usages: ['digital signature', 'server auth'],
      duration: '2h',
    });
    await createIssuer('team', { ca: { secretName: 'team' } });
    await cluster.waitFor(Issuer, keyFor('team'), (issuer) => readyOf(issuer)?.reason === 'ErrGetKeyPair');
    await request('team', { isCA: true, commonName: 'team', issuerRef: { name: 'root', kind: 'ClusterIssuer' } });
    await cluster.api.create(ClusterIssuer, { metadata: { name: 'root' }, spec: { ca: { secretName: 'root' } } });
    await request('root', { isCA: true, commonName: 'root' });
    const [pair, team, root] = [await issued('leaf'), await issued('team'), await issued('root')];
    expect([pair.cert, pair.ca]).toEqual([`${pair.leaf}${team.leaf}`, root.cert]);
    expect(pair.leaf.toLegacyObject()).toMatchObject({
      subject: { C: 'NL', O: 'Shop', CN: '#1' },
      subjectaltname: `DNS:${host}, IP Address:10.0.0.1, IP Address:FD00:0:0:0:0:0:0:1, URI:spiffe://shop/web`,
      ext_key_usage: ['1.3.6.1.5.5.7.3.1'],
      ca: false,
    });
    expect(Date.parse(pair.leaf.validTo) - Date.parse(pair.leaf.validFrom)).toBe(7_200_000);
    await handshake(pair, root.cert);
    await cluster.waitFor(ClusterIssuer, globalKey('root'), (issuer) => readyOf(issuer)?.status === 'True');
    await createIssuer('no-ca', { ca: { secretName: 'leaf' } });
    await warned('no-ca', 'certificate is not a CA');
  });

  it('reissues for new names and a deleted Secret, but not for a new template', async () => {
    await request('web', { secretTemplate: { labels: { a: '1', b: '2' } }, privateKey: { rotationPolicy: 'Never' } });
    const first = await issued('web');
    await change('web', { secretTemplate: { labels: { a: null } } });
    const relabelled = await issued('web');
    expect(relabelled.cert).toBe(first.cert);
    expect(relabelled.metadata?.labels).toEqual({ b: '2', 'controller.cert-manager.io/fao': 'true' });
    await change('web', { dnsNames: ['other'] });
    const second = await issued('web', 2);
    expect([second.leaf.subjectAltName, second.key]).toEqual(['DNS:other', first.key]);
    await cluster.api.delete(Secret, keyFor('web'));
    expect((await issued('web', 3)).key).not.toBe(first.key);
    await cluster.api.delete(Certificate, keyFor('web'));
    await cluster.waitFor(Secret, keyFor('web'), (found) => found === undefined);
  });

  it('injects the CA, and keeps the previous one beside it', async () => {
    const { api } = cluster;
    const service = keyFor('hook');
    const annotations = { 'cert-manager.io/inject-ca-from': 'default/serving' };
    const webhooks = ['a', 'b'].map((name) => ({
      name: `${name}.example.com`,
      clientConfig: { service },
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
    }));
    await api.create(MutatingWebhookConfiguration, { metadata: { name: 'hook', annotations }, webhooks });
    await api.create(CustomResourceDefinition, {
      metadata: { name: 'shops.example.com', annotations },
      spec: {
        group: 'example.com',
        names: { kind: 'Shop', plural: 'shops' },
        scope: 'Cluster',
        versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
        conversion: { strategy: 'Webhook', webhook: { clientConfig: { service }, conversionReviewVersions: ['v1'] } },
      },
    });
    await request('serving');
    const first = await issued('serving');
    await cluster.waitFor(
      CustomResourceDefinition,
      globalKey('shops.example.com'),
      (crd) => decode(crd?.spec.conversion?.webhook?.clientConfig?.caBundle) === first.ca,
    );
    await api.create(APIService, {
      metadata: { name: 'v1.example.org', annotations },
      spec: { group: 'example.org', version: 'v1', service, groupPriorityMinimum: 1, versionPriority: 1 },
    });
    await cluster.waitFor(APIService, globalKey('v1.example.org'), (one) => decode(one?.spec.caBundle) === first.ca);
    await api.delete(APIService, globalKey('v1.example.org'));

    const direct = { name: 'direct', annotations: { 'cert-manager.io/inject-ca-from-secret': 'default/serving' } };
    await api.create(ValidatingWebhookConfiguration, { metadata: direct, webhooks });
    await warned('direct', 'allow-direct-injection');
    await change('serving', {
      duration: '5h',
      secretTemplate: { annotations: { 'cert-manager.io/allow-direct-injection': 'true' } },
    });
    const second = await issued('serving', 2);
    await cluster.waitFor(
      ValidatingWebhookConfiguration,
      globalKey('direct'),
      (one) => decode(one?.webhooks?.[0]?.clientConfig.caBundle) === second.ca,
    );
    const both = first.ca + second.ca;
    await cluster.waitFor(
      MutatingWebhookConfiguration,
      globalKey('hook'),
      (one) => decode(one?.webhooks?.[1]?.clientConfig.caBundle) === both,
    );
    await handshake(first, both);
    await handshake(second, both);
    await expect(handshake(second, first.ca)).rejects.toThrow('self-signed');
  });

  it.each([
    ['nameless', { dnsNames: [] }, 'one of commonName'],
    ['in-days', { duration: '90d' }, 'spec.duration'],
    ['always-due', { duration: '1h', renewBefore: '1h' }, 'spec.renewBefore'],
    ['huge', { privateKey: { size: 65_536 } }, 'spec.privateKey.size'],
    ['no-ip', { ipAddresses: ['web'] }, 'spec.ipAddresses'],
    ['external', { issuerRef: { name: 'self', group: 'example.com' } }, 'only selfSigned and ca'],
  ])('says why it does not issue %s', async (name, spec, text) => {
    await request(name, spec);
    await warned(name, text);
    expect(await secret(name)).toBeUndefined();
  });

  it('reports a Secret that it cannot write, and goes on with the others', async () => {
    await cluster.api.create(Secret, { metadata: keyFor('a-frozen'), immutable: true });
    await request('a-frozen');
    await warned('a-frozen', 'immutable');
    await request('b-next');
    await issued('b-next');
    await cluster.api.delete(Certificate, keyFor('a-frozen'));
  });

  it('names ignored fields, and leaves a Secret to its first Certificate', async () => {
    await request('java', { keystores: { jks: { create: true } } });
    await warned('java', 'ignores spec.keystores');
    const { cert } = await issued('java');
    await request('twin', { secretName: 'java' });
    await warned('twin', 'the Certificate "java" has the same spec.secretName');
    expect((await issued('java')).cert).toBe(cert);
  });
});

describe('a simulated cert-manager, in virtual time', () => {
  beforeEach(async () => {
    cluster = await startNode({ addOns: true });
    await defineCertManager(cluster);
    await createIssuer('self', { selfSigned: {} });
  });
  afterEach(() => cluster.close());

  async function expectNoSecret(name: string): Promise<void> {
    await cluster.time.advance('10s');
    expect(await secret(name)).toBeUndefined();
  }

  it('waits for its pod, yields to a real one, and renews', async () => {
    const { api } = cluster;
    await request('short', { duration: '1h', renewBefore: '55m' });
    const conditions = [{ type: 'Ready', status: 'False' }];
    await cluster.settle(api.updateStatus(Certificate, { ...(await request('foreign')), status: { conditions } }));
    await expectNoSecret('short');
    const lease = { namespace: 'kube-system', name: 'cert-manager-controller' };
    await cluster.settle(api.create(Lease, { metadata: lease, spec: { holderIdentity: 'laptop' } }));
    await cluster.settle(createCertManagerPod(cluster));
    await expectNoSecret('short');
    await cluster.settle(api.delete(Lease, lease));
    await issued('short');
    await expectNoSecret('foreign');
    await cluster.time.advance('5m');
    await issued('short', 2);
  });

  it('leaves a placeholder for another issuer, and replaces it once it can issue', async () => {
    await cluster.settle(createCertManagerPod(cluster));
    await createIssuer('acme', { acme: {} });
    await request('public', { issuerRef: { name: 'acme' } });
    await cluster.settle(cluster.api.create(Pod, secretUser('server', 'public')));
    await warned('acme', 'only selfSigned and ca');
    await warned('server', 'placeholder');
    await change('public', { issuerRef: { name: 'self' } });
    await issued('public');
  });
});

it('the CRDs of cert-manager suffice in a cluster with local binaries', async () => {
  cluster = await startNode({ time: 'real', runMode: 'plain', run: { operator: [process.execPath] } });
  try {
    await defineCertManager(cluster);
    await createIssuer('self', { selfSigned: {} });
    await request('serving');
    await issued('serving');
  } finally {
    await cluster.close();
  }
});
