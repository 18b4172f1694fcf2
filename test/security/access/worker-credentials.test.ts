import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { CertificateSigningRequest, ConfigMap, Pod, Secret } from '@orrery/api';
import { CertificateAuthority, createSigningRequest } from '@orrery/certificates';
import type { ApiClient, UserAccess } from '@orrery/client';
import { type Ids, SystemTimers } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';
import { parse } from 'yaml';
import { serverListKey } from '../../../apps/orrery/src/data-directory/server-list.ts';
import { newBootstrapToken } from '../../../apps/orrery/src/launcher/node-bootstrap/bootstrap-token.ts';
import { withApi } from '../../../apps/orrery/src/launcher/node-bootstrap/cluster-discovery.ts';
import { applyJoinObjects } from './join-objects.fixture.ts';

const ids = { bytes: (length: number): Uint8Array => randomBytes(length) } as Ids;
const valid = newBootstrapToken(ids, Date.now() + 3_600_000);
const expired = newBootstrapToken(ids, Date.now() - 3_600_000);
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({
    https: true,
    time: 'real',
    nodes: 0,
    services: ['storage', 'apiserver'],
    settings: { apiserver: { authentication: { bootstrapTokens: true } } },
  });
  const list = { lastNumber: 2, servers: [{ number: 2, node: 'server', address: '127.0.0.1', state: 'member' }] };
  await cluster.api.create(ConfigMap, { metadata: serverListKey, data: { servers: JSON.stringify(list) } });
  for (const { secret } of [valid, expired]) await cluster.api.create(Secret, secret);
  await applyJoinObjects(cluster);
});
afterAll(() => cluster.close());

function as<T>(user: UserAccess, work: (api: ApiClient) => Promise<T>): Promise<T> {
  const { server } = parse(cluster.kubeconfig ?? '').clusters[0].cluster;
  return withApi(
    { server, certificateAuthority: cluster.certificates.authority.certificate, ...user },
    new SystemTimers(),
    work,
  );
}

const subjectOf = (node: string) => ({ commonName: `system:node:${node}`, organizations: ['system:nodes'] });

async function certificateOf(node: string): Promise<UserAccess> {
  const { certificate, key } = await CertificateAuthority.load(cluster.certificates.authority).issue(subjectOf(node));
  return { clientCertificate: certificate, clientKey: key };
}

async function requestFor(node: string, user: UserAccess): Promise<CertificateSigningRequest> {
  const { request } = await createSigningRequest(subjectOf(node));
  const spec = { request, signerName: 'kubernetes.io/kube-apiserver-client-kubelet', usages: ['client auth'] };
  return as(user, (api) => api.create(CertificateSigningRequest, { metadata: { generateName: 'csr-' }, spec }));
}

it.each<[string, () => Promise<UserAccess>, string]>([
  ['token', async () => ({ bearerToken: valid.token }), 'the cluster has a node server already, which is a server'],
  ['certificate', () => certificateOf('worker'), 'can only create a node CSR with CN=system:node:worker'],
])("a worker's %s reaches no tokens, approvals, server list or server's name", async (_, credentials, reason) => {
  const user = await credentials();
  const request = await requestFor('worker', user);
  await expect(requestFor('server', user)).rejects.toThrow(reason);
  const denied: ((api: ApiClient) => Promise<unknown>)[] = [
    (api) => api.list(Secret, { namespace: 'kube-system' }),
    (api) => api.get(Secret, { namespace: 'kube-system', name: `bootstrap-token-${valid.token.slice(0, 6)}` }),
    (api) => api.create(Secret, newBootstrapToken(ids, Date.now()).secret),
    (api) => api.patch(ConfigMap, serverListKey, { type: 'merge', body: { data: null } }),
    (api) => api.updateSubresource(CertificateSigningRequest, request, 'approval'),
  ];
  for (const work of denied) await expect(as(user, work)).rejects.toThrow('is forbidden');
});

it("a worker's certificate is denied once a server has its name", async () => {
  await as(await certificateOf('worker'), (api) => api.list(Pod));
  await expect(as(await certificateOf('server'), (api) => api.list(Pod))).rejects.toThrow("node 'server' is a server");
  expect((await cluster.raw.get('/api/v1/pods', { user: 'system:node:server' })).status).toBe(200);
});

it.each([
  ['wrong', 'abcdef.0123456789abcdef'],
  ['expired', expired.token],
])('a token that is %s gets the remedy', async (_, bearerToken) => {
  await expect(requestFor('worker', { bearerToken })).rejects.toThrow('unknown or has expired; orrery token create');
});
