import { X509Certificate } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { CertificateSigningRequest, ClusterRoleBinding, type Draft } from '@orrery/api';
import { CertificateAuthority, type KeyPair } from '@orrery/certificates';
import { HttpApiClient, readKubeconfig } from '@orrery/client';
import { controlv1 } from '@orrery/proto';
import { SystemTimers } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';
import { newSigningRequest } from '../../libs/certificates/src/signing-request.fixture.ts';
import { nodeRequest } from '../support/certificate-requests.fixture.ts';

const services = ['storage', 'apiserver', 'controller-manager'] as const;
const clientSigner = 'kubernetes.io/kube-apiserver-client';
const renewal = 'system:certificates.k8s.io:certificatesigningrequests:selfnodeclient';
const clientUsages = ['digital signature', 'key encipherment', 'client auth'];

type Spec = Partial<CertificateSigningRequest['spec']>;

function draft(name: string, spec: Spec = {}): Draft<CertificateSigningRequest> {
  const request = Buffer.from(nodeRequest).toString('base64');
  return { metadata: { name }, spec: { request, signerName: clientSigner, usages: clientUsages, ...spec } };
}

async function decide(
  cluster: TestCluster,
  type: 'Approved' | 'Denied',
  asked: Draft<CertificateSigningRequest>,
): Promise<CertificateSigningRequest> {
  const request = await cluster.settle(cluster.api.create(CertificateSigningRequest, asked));
  const decided = { ...request, status: { conditions: [{ type, status: 'True' }] } };
  return cluster.settle(cluster.api.updateSubresource(CertificateSigningRequest, decided, 'approval'));
}

function binding(user: string, role: string): Draft<ClusterRoleBinding> {
  const apiGroup = 'rbac.authorization.k8s.io';
  return {
    metadata: { name: `${user}:${role}` },
    roleRef: { apiGroup, kind: 'ClusterRole', name: role },
    subjects: [{ apiGroup, kind: 'User', name: user }],
  };
}

const keyOf = (name: string) => ({ namespace: '', name });

it('a client with a certificate that it has asked for is its user', async () => {
  const cluster = await startCluster({ services, time: 'real', https: true });
  try {
    const { request, privateKey } = await newSigningRequest([{ O: ['testers'] }, { CN: ['jane'] }]);
    await cluster.api.create(ClusterRoleBinding, binding('jane', 'cluster-admin'));
    await decide(cluster, 'Approved', draft('jane', { request, expirationSeconds: 3_600 }));
    const signed = await cluster.waitFor(CertificateSigningRequest, keyOf('jane'), (found) =>
      Boolean(found?.status.certificate),
    );
    const clientCertificate = Buffer.from(signed?.status.certificate ?? '', 'base64').toString('utf8');
    const { validFromDate, validToDate } = new X509Certificate(clientCertificate);
    expect(validToDate.getTime() - validFromDate.getTime()).toBe(65 * 60_000);

    const clientKey = privateKey.export({ format: 'pem', type: 'pkcs8' }).toString();
    const connection = { ...readKubeconfig(cluster.kubeconfig ?? ''), clientCertificate, clientKey };
    const client = new HttpApiClient(connection, new SystemTimers());
    const { spec } = await client.create(CertificateSigningRequest, draft('second'));
    client.close();
    expect(spec).toMatchObject({ username: 'jane', groups: ['testers', 'system:authenticated'] });
  } finally {
    await cluster.close();
  }
});

describe('the certificate controllers [ordered]', () => {
  const certificateControllers = ['signing', 'approving', 'cleaner'].map(
    (work) => `certificatesigningrequest-${work}-controller`,
  );
  let cluster: TestCluster;
  beforeAll(async () => {
    const settings = { 'controller-manager': { leaderElect: false } };
    cluster = await startCluster({ services, settings, controllers: certificateControllers });
  });
  afterAll(() => cluster.close());
  const statusOf = async (name: string) =>
    (await cluster.settle(cluster.api.get(CertificateSigningRequest, keyOf(name))))?.status;

  it('say what is wrong with a request', async () => {
    await decide(cluster, 'Approved', draft('server', { usages: ['server auth'] }));
    await cluster.time.advance('1s');
    expect(await statusOf('server')).toEqual({
      conditions: [
        expect.objectContaining({ type: 'Approved' }),
        expect.objectContaining({
          type: 'Failed',
          status: 'True',
          reason: 'SignerValidationFailure',
          message: 'invalid usage for client certificate: server auth',
        }),
      ],
    });
  });

  it('leave requests of other signers alone, and those that nobody has approved', async () => {
    await decide(cluster, 'Approved', draft('other', { signerName: 'example.com/signer' }));
    await cluster.settle(cluster.api.create(CertificateSigningRequest, draft('undecided')));
    await cluster.time.advance('1s');
    expect([(await statusOf('other'))?.certificate, await statusOf('undecided')]).toEqual([undefined, {}]);
  });

  it('approve what a kubelet asks for when it has leave to ask', async () => {
    const body = draft('node', { signerName: `${clientSigner}-kubelet` });
    const path = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
    const user = 'system:node:two';
    await cluster.settle(cluster.api.create(ClusterRoleBinding, binding(user, 'system:node-bootstrapper')));
    expect((await cluster.raw.post(path, body, { user })).status).toBe(201);
    await cluster.time.advance('10s');
    expect(await statusOf('node')).toEqual({});
    await cluster.settle(cluster.api.create(ClusterRoleBinding, binding(user, renewal)));
    await cluster.time.advance('20s');
    expect(await statusOf('node')).toMatchObject({
      conditions: [{ type: 'Approved', reason: 'AutoApproved' }],
      certificate: expect.any(String),
    });
  });

  it('sign with the authority that they were given last, and rest without one', async () => {
    const { bus, subjects } = await cluster.connect('launcher');
    const give = (clusterSigning?: KeyPair) => {
      const value = { settings: JSON.stringify({ clusterSigning }) };
      const order = controlv1.Request.encode({ order: { $case: 'renewCertificates', value } }).finish();
      return cluster.settle(bus.request(subjects.control('controller-manager', 'controller-manager-1'), order));
    };
    const { keyPair } = await CertificateAuthority.create('renewed', cluster.time);
    await give(keyPair);
    await decide(cluster, 'Approved', draft('renewed'));
    await cluster.time.advance('1s');
    await give();
    await decide(cluster, 'Approved', draft('resting'));
    await cluster.time.advance('1s');
    const [renewed, resting] = [await statusOf('renewed'), await statusOf('resting')];
    expect(resting?.certificate).toBeUndefined();
    expect(new X509Certificate(Buffer.from(renewed?.certificate ?? '', 'base64')).issuer).toBe('CN=renewed');
    await give(cluster.certificates.authority);
  });

  it('delete what was answered an hour ago, and no other request', async () => {
    await decide(cluster, 'Denied', draft('denied'));
    await decide(cluster, 'Approved', draft('signed'));
    const names = async () =>
      (await cluster.settle(cluster.api.list(CertificateSigningRequest))).items.map(({ metadata }) => metadata.name);
    await cluster.time.advance('59m');
    expect(await names()).toEqual(expect.arrayContaining(['denied', 'signed', 'undecided', 'other']));
    await cluster.time.advance('2m');
    expect((await names()).sort()).toEqual(['other', 'resting', 'undecided']);
  });
});

it('issued and failed requests stay for an hour of cluster time while the clock is ahead', async () => {
  const cluster = await startCluster({ services, time: 'real', startTime: '2100-01-01T00:00:00Z' });
  try {
    await decide(cluster, 'Approved', draft('issued', { expirationSeconds: 600 }));
    await decide(cluster, 'Approved', draft('failed', { usages: ['server auth'] }));
    await cluster.clock.advance('20m');
    expect((await cluster.api.list(CertificateSigningRequest)).items).toMatchObject([
      { status: { conditions: [{}, { type: 'Failed' }] } },
      { status: { certificate: expect.any(String) } },
    ]);
    await cluster.clock.advance('41m');
    await cluster.waitForAll(CertificateSigningRequest, (all) => all.length === 0);
  } finally {
    await cluster.close();
  }
});
