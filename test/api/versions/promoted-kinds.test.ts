import { generateKeyPairSync, sign } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { CertificateAuthority, createSigningRequest, readSigningRequest } from '@orrery/certificates';
import { formatTime } from '@orrery/runtime';
import type { TestCluster } from '@orrery/testing';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { mergePatch } from '../../support/test-namespace.ts';
import { patchAnswer, WebhookServer } from '../../support/webhook-server.ts';
import { expectOperations } from '../kinds/operated-resource.ts';
import { asTable, grant, startApiServer } from './api-server.ts';

const startTime = '2026-01-01T00:00:00Z';
const minute = (count: number) => Date.parse(startTime) + count * 60_000;
const condition = { status: 'True', reason: 'Test', message: '', lastTransitionTime: startTime };

let cluster: TestCluster;
const at = (path: string) => new ResourceRequests(cluster, `/apis/${path}`);
const cellsOf = async (path: string) => (await cluster.raw.get(path, asTable)).body.rows[0].cells;

beforeAll(async () => {
  const settings = { apiserver: { runtimeConfig: ['certificates.k8s.io/v1beta1=true'] } };
  cluster = await startApiServer('1.37', { https: true, startTime, settings, featureGates: { CSIVolumeHealth: true } });
});
afterAll(() => cluster.close());

describe('a v1 PodCertificateRequest', () => {
  const requests = (version = 'v1') => at(`certificates.k8s.io/${version}/namespaces/default/podcertificaterequests`);
  const subject = {
    signerName: 'example.com/pods',
    podName: 'web',
    podUID: 'a',
    serviceAccountName: 'web',
    serviceAccountUID: 'b',
    nodeName: 'n1',
    nodeUID: 'c',
  };
  let csr: string;
  const create = (name: string, spec: object = {}) => {
    const stubPKCS10Request = atob(csr).replace(/-----.*-----|\s/g, '');
    return requests().create({ metadata: { name }, spec: { ...subject, stubPKCS10Request, ...spec } });
  };
  async function issued(from: number, until: number, request = csr) {
    const [notBefore, notAfter] = [minute(from), minute(until)];
    const authority = await CertificateAuthority.create('pods');
    const terms = { notBefore, notAfter, keyUsages: ['digitalSignature' as const], extendedKeyUsages: [] };
    return {
      certificateChain: await authority.sign(await readSigningRequest(request), terms),
      notBefore: formatTime(notBefore),
      notAfter: formatTime(notAfter),
      beginRefreshAt: formatTime(minute(from + 15)),
      conditions: [{ ...condition, type: 'Issued' }],
    };
  }
  beforeAll(async () => {
    csr = (await createSigningRequest({ commonName: 'web' })).request;
    await create('pending');
  });

  it('is defaulted, selected by field, issued and printed', async () => {
    const { apiVersion, kind, spec } = await create('one', {
      podName: 'one',
      unverifiedUserAnnotations: { 'a.io/b': 'c' },
    });
    expect(spec.maxExpirationSeconds).toBe(86_400);
    const status = await issued(0, 60);
    await requests().apply('one/status', { apiVersion, kind, metadata: { name: 'one' }, status });
    expect((await requests().list('fieldSelector=spec.podName=one')).items).toMatchObject([{ status }]);
    expect((await cellsOf(`${requests().path}/one`)).slice(-2)).toEqual(['Issued', 'a.io/b=c']);
  });

  it.each([
    [{ stubPKCS10Request: undefined }, 'exactly one of'],
    [{ stubPKCS10Request: 'AAAA' }, 'must be a valid PKCS#10 CSR'],
    [{ unverifiedUserAnnotations: { bare: '' } }, 'must be a domain-prefixed key'],
  ])('is rejected with %j', (spec, message) => expect(create('bad', spec)).rejects.toThrow(message));

  it.each([
    ['must be >= 1 hour', 0, 59, {}],
    ['must be <= spec.maxExpirationSeconds', 0, 1441, {}],
    ['within 5 minutes', -10, 60, {}],
    ['NotAfter time encoded', 0, 60, { notAfter: startTime }],
    ['10 minutes after', 0, 60, { beginRefreshAt: startTime }],
    ['at least one certificate', 0, 60, { certificateChain: 'none' }],
    ['immutable unless transitioning', 0, 60, { conditions: [] }],
  ])('rejects a status: %s', async (message, from, until, change) => {
    const status = { ...(await issued(from, until)), ...change };
    await expect(requests().patch('pending/status', { status })).rejects.toThrow(message);
  });

  it('rejects a certificate for another key', async () => {
    const status = await issued(0, 60, (await createSigningRequest({ commonName: 'other' })).request);
    await expect(requests().patch('pending/status', { status })).rejects.toThrow('not issued to the requested');
  });

  it('is issued only by a user who may sign for its signer', async () => {
    await create('signed');
    const status = await issued(0, 60);
    const issue = () =>
      cluster.raw.request('PATCH', `${requests().path}/signed/status`, { status }, { ...mergePatch, user: 'ann' });
    await grant(cluster, 'ann', { verbs: ['patch'], apiGroups: ['*'], resources: ['podcertificaterequests/status'] });
    expect((await issue()).body.message).toContain('User "ann" is not permitted to "sign"');
    await grant(cluster, 'ann', { verbs: ['sign'], apiGroups: ['*'], resources: ['signers'] });
    expect((await issue()).status).toBe(200);
  });

  it('hides the key fields of v1beta1, also from webhooks, and keeps them through an update', async () => {
    const { publicKey, privateKey } = generateKeyPairSync('ed25519');
    const key = {
      pkixPublicKey: publicKey.export({ type: 'spki', format: 'der' }).toString('base64'),
      proofOfPossession: sign(null, Buffer.from(subject.podUID), privateKey).toString('base64'),
    };
    const createBeta = (podUID: string) =>
      requests('v1beta1').create({ metadata: { name: 'beta' }, spec: { ...subject, ...key, podUID } });
    await expect(createBeta('other')).rejects.toThrow('could not verify');
    await createBeta(subject.podUID);
    const server = await WebhookServer.start();
    try {
      server.on('/', () => patchAnswer({ op: 'add', path: '/metadata/labels', value: { seen: 'yes' } }));
      const rules = [
        { operations: ['UPDATE'], apiGroups: ['*'], apiVersions: ['v1'], resources: ['podcertificaterequests'] },
      ];
      await at('admissionregistration.k8s.io/v1/mutatingwebhookconfigurations').create({
        metadata: { name: 'label' },
        webhooks: [
          {
            name: 'label.example.com',
            rules,
            clientConfig: server.clientConfig('/'),
            sideEffects: 'None',
            admissionReviewVersions: ['v1'],
          },
        ],
      });
      const updated = await requests().replace('beta', await requests().get('beta'));
      const spec = { ...subject, maxExpirationSeconds: 86_400 };
      expect([updated.spec, server.at('/')[0]?.review.request.oldObject.spec]).toEqual([spec, spec]);
      expect(await requests('v1beta1').get('beta')).toMatchObject({ metadata: { labels: { seen: 'yes' } }, spec: key });
    } finally {
      await server.stop();
    }
  });
});

describe('a v1 DeviceTaintRule', () => {
  const taint = { key: 'example.com/broken', effect: 'NoSchedule' };

  it('supports all API operations', () =>
    expectOperations(cluster, {
      group: 'resource.k8s.io',
      version: 'v1',
      resource: 'devicetaintrules',
      kind: 'DeviceTaintRule',
      spec: { taint },
      patch: { spec: { taint: { value: 'patched' } } },
      update: { change: ({ spec }) => Object.assign(spec.taint, { value: 'put' }), spec: { taint: { value: 'put' } } },
      condition,
    }));

  it('dates a new effect, and takes only valid conditions through its status', async () => {
    const rules = at('resource.k8s.io/v1/devicetaintrules');
    await rules.create({ metadata: { name: 'a' }, spec: { taint: { ...taint, timeAdded: '2020-01-01T00:00:00Z' } } });
    await rules.patch('a', { spec: { taint: { effect: 'NoExecute' } } });
    expect(await cellsOf(rules.path)).toEqual(['a', taint.key, '', 'NoExecute', '0s', '0s']);
    expect((await rules.patch('a/status', { metadata: { labels: { a: 'b' } } })).metadata.labels).toBeUndefined();
    await expect(rules.patch('a/status', { status: { conditions: [{ type: 'A' }] } })).rejects.toThrow('conditions[0]');
  });
});

it('a v1 StorageVersionMigration names a valid resource, and shows its state', async () => {
  const migrations = at('storagemigration.k8s.io/v1/storageversionmigrations');
  const create = (resource: string) => migrations.create({ metadata: { name: 'a' }, spec: { resource: { resource } } });
  await expect(create('Secrets')).rejects.toThrow('DNS-1035');
  await create('secrets');
  const conditions = ['Running', 'Succeeded'].map((type) => ({ ...condition, type }));
  await migrations.strategicPatch('a/status', { status: { conditions } });
  expect(await cellsOf(migrations.path)).toEqual(['a', 'secrets', 'Succeeded']);
});

it('a strategic merge patch merges a list that is new in the release', async () => {
  const nodes = at('storage.k8s.io/v1/csinodes');
  await nodes.create({ metadata: { name: 'n1' }, spec: { drivers: [] } });
  for (const name of ['a', 'b']) await nodes.strategicPatch('n1/status', { status: { storageHealth: [{ name }] } });
  expect((await nodes.get('n1')).status.storageHealth).toHaveLength(2);
});

it.each([
  ['system:serviceaccount:a:b', 'system:serviceaccounts', 'list certificates.k8s.io clustertrustbundles', true],
  ['bob', 'system:authenticated', 'list certificates.k8s.io clustertrustbundles', false],
  ['system:node:n1', 'system:nodes', 'create certificates.k8s.io podcertificaterequests', true],
  ['system:node:n1', 'system:nodes', 'patch storage.k8s.io csinodes n1 status', true],
  ['system:node:n1', 'system:nodes', 'patch storage.k8s.io csinodes n2 status', false],
])('%s in %s may %s: %s', async (user, userGroup, request, allowed) => {
  const [verb, group, resource, name, subresource] = request.split(' ');
  const spec = { user, groups: [userGroup], resourceAttributes: { verb, group, resource, name, subresource } };
  expect((await at('authorization.k8s.io/v1/subjectaccessreviews').create({ spec })).status.allowed).toBe(allowed);
});
