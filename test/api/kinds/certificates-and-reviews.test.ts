import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { exerciseApiOperations } from '../../support/api-operations.ts';
import { exchange } from '../../support/https-exchange.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { type ReadObject, TestNamespace } from '../../support/test-namespace.ts';

/** PEM in base64, for `CN=somebody` with a P-256 key. */
const certificateRequest =
  'LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlITk1IVUNBUUF3RXpFUk1BOEdBMVVFQXd3SWMyOXRaV0p2Wkhrd1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqTwpQUU1CQndOQ0FBU0YvVlZIUGt2ZTliT2NvT3MyRUx4SUxPdW4wTWt4b0dwbzd6ZTROWXpXOHdVTThiRzcyNGdJCnUzeFFUa2ZjUlhicWpKbVB0aGhPUmJQSVNvdnJrSHFkb0FBd0NnWUlLb1pJemowRUF3SURTQUF3UlFJaEFKd00KclFrVjRaVDBZVEdIeHBnYWNGTS9HcWFibE1aamNvYW11dCtuTHZrUUFpQWxnd0ltNHNlV1pCeFpMenVDOU9PcwowWlpzakVhZkJ1VUp0Y09LNkxzVkxBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==';

describe('certificates and reviews', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'], https: true });
  });
  afterAll(() => cluster.close());

  it('selects CSRs by signer, and takes conditions at /approval and the certificate at /status', async () => {
    const certificate = Buffer.from(cluster.certificates.admin.certificate).toString('base64');
    await exerciseApiOperations(cluster, {
      group: 'certificates.k8s.io',
      version: 'v1',
      resource: 'certificatesigningrequests',
      subresources: ['approval', 'status'],
      fieldSelector: 'spec.signerName=pki.test/intranet',
      template: {
        spec: {
          request: certificateRequest,
          signerName: 'pki.test/intranet',
          expirationSeconds: 5400,
          usages: ['digital signature', 'key encipherment', 'server auth'],
        },
      },
      beforeDelete: async (requests, { metadata: { name, uid }, spec }) => {
        expect(spec.expirationSeconds).toBe(5400);
        await exerciseApproval(requests, name, uid);
        await exerciseCertificate(requests, name, uid, certificate);
      },
    });
  });

  it('denies in access reviews what an impersonated service account is denied', async () => {
    const namespace = await TestNamespace.create(cluster, 'reviews', { serviceAccount: false });
    const account = await namespace.create('serviceaccounts', { metadata: { name: 'reporter' } });
    const user = `system:serviceaccount:${namespace.name}:reporter`;
    const { uid } = account.metadata;
    const groups = ['system:authenticated', 'system:serviceaccounts', `system:serviceaccounts:${namespace.name}`];
    const resourceAttributes = { verb: 'list', resource: 'configmaps', namespace: namespace.name, version: 'v1' };
    const spec = { resourceAttributes, user, groups, uid };
    const authorization = '/apis/authorization.k8s.io/v1';
    const reviews = new ResourceRequests(cluster, `${authorization}/subjectaccessreviews`);
    const localReviews = new ResourceRequests(
      cluster,
      `${authorization}/namespaces/${namespace.name}/localsubjectaccessreviews`,
    );

    const impersonated = await exchange(
      { port: cluster.apiPort ?? 0, certificates: cluster.certificates },
      namespace.path('configmaps'),
      { headers: { 'Impersonate-User': user, 'Impersonate-Uid': uid, 'Impersonate-Group': groups } },
    );
    expect(impersonated.status).toBe(403);
    expect((await reviews.create({ spec })).status.allowed).toBe(false);
    const local = { metadata: { namespace: namespace.name }, spec };
    expect((await localReviews.create(local)).status.allowed).toBe(false);
  });
});

const kind = { apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest' };

async function exerciseApproval(requests: ResourceRequests, name: string, uid: string): Promise<void> {
  expect(await requests.get(`${name}/approval`)).toMatchObject({ ...kind, metadata: { uid } });
  const patched = await requests.patch(`${name}/approval`, {
    metadata: { annotations: { screened: 'true' } },
    status: { conditions: [{ type: 'Screened', status: 'True', reason: 'KnownHost' }] },
  });
  expect(typesOf(patched)).toEqual(['Screened']);
  expect(patched.metadata.annotations.screened).toBe('true');
  const approved = { type: 'Approved', status: 'True', reason: 'KnownHost', message: 'listed in the inventory' };
  const updated = await requests.update(`${name}/approval`, ({ status }) => {
    status.conditions.push(approved);
  });
  expect(typesOf(updated)).toEqual(['Screened', 'Approved']);
}

async function exerciseCertificate(requests: ResourceRequests, name: string, uid: string, certificate: string) {
  expect(await requests.get(`${name}/status`)).toMatchObject({ ...kind, metadata: { uid } });
  const patched = await requests.patch(`${name}/status`, {
    metadata: { annotations: { signed: 'true' } },
    status: { certificate },
  });
  expect(patched.status.certificate).toBe(certificate);
  expect(patched.metadata.annotations.signed).toBe('true');
  const updated = await requests.update(`${name}/status`, ({ status }) => {
    status.conditions.push({
      type: 'Delivered',
      status: 'True',
      reason: 'KnownHost',
      message: 'listed in the inventory',
    });
  });
  expect(typesOf(updated)).toEqual(['Screened', 'Approved', 'Delivered']);
}

function typesOf({ status }: ReadObject): string[] {
  return status.conditions.map(({ type }: ReadObject) => type);
}
