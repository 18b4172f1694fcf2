import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { nodeRequest } from '../../support/certificate-requests.fixture.ts';

const group = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
const bundles = '/apis/certificates.k8s.io/v1beta1/clustertrustbundles';
const mergePatch = { contentType: 'application/merge-patch+json' };
const rule = (verbs: string[], ...resources: string[]) => ({ verbs, apiGroups: ['certificates.k8s.io'], resources });
const write = rule(
  ['get', 'create', 'update', 'patch'],
  'certificatesigningrequests/approval',
  'certificatesigningrequests/status',
  'clustertrustbundles',
);

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({
    services: ['storage', 'apiserver'],
    featureGates: { ClusterTrustBundle: true, PodCertificateRequest: true },
    settings: {
      apiserver: {
        runtimeConfig: ['certificates.k8s.io/v1beta1=true'],
        componentRights: { writer: [write], signer: [write, rule(['approve', 'sign', 'attest'], 'signers')] },
      },
    },
  });
  const { status, text } = await cluster.raw.post(group, {
    metadata: { name: 'r' },
    spec: {
      signerName: 'example.com/signer',
      usages: ['client auth'],
      request: Buffer.from(nodeRequest).toString('base64'),
    },
  });
  expect([status, text]).toEqual([201, expect.any(String)]);
});
afterAll(() => cluster.close());

const patch = (path: string, body: object, user: string) =>
  cluster.raw.request('PATCH', path, body, { user, ...mergePatch });

describe('who may write a certificate request [ordered]', () => {
  const condition = (...types: string[]) => ({
    status: { conditions: types.map((type) => ({ type, status: 'True', reason: 'Test' })) },
  });

  it.each([
    ['approval', 'approve', condition('Approved')],
    ['status', 'sign', condition('Approved', 'Failed')],
  ])('needs leave of its signer for %s', async (subresource, verb, body) => {
    const refused = await patch(`${group}/r/${subresource}`, body, 'writer');
    expect([refused.status, refused.body.message]).toEqual([
      403,
      `certificatesigningrequests.certificates.k8s.io "r" is forbidden: user not permitted to ${verb} requests with signerName "example.com/signer"`,
    ]);
    expect((await patch(`${group}/r/${subresource}`, body, 'signer')).status).toBe(200);
  });
});

it('has those vouch for a signer who may, whatever they change of its bundle', async () => {
  const certificate = cluster.certificates.authority.certificate;
  const bundle = {
    metadata: { name: 'example.com:signer:b' },
    spec: { signerName: 'example.com/signer', trustBundle: certificate },
  };
  const refusal = 'user not permitted to attest for signerName "example.com/signer"';
  expect((await cluster.raw.post(bundles, bundle, { user: 'writer' })).body.message).toContain(refusal);
  const created = await cluster.raw.post(bundles, bundle, { user: 'signer' });
  expect([created.status, created.text]).toEqual([201, expect.any(String)]);
  const path = `${bundles}/example.com:signer:b`;
  expect((await patch(path, { metadata: { labels: { a: 'b' } } }, 'writer')).body.message).toContain(refusal);
  expect((await patch(path, { metadata: { finalizers: ['example.com/f'] } }, 'writer')).status).toBe(200);
});
