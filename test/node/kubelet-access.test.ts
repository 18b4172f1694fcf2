import { Agent, request } from 'node:https';
import type { TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Node } from '@orrery/api/objects';
import { CertificateAuthority } from '@orrery/certificates';
import type { KeyPair } from '@orrery/service';
import type { TestCluster } from '@orrery/testing';
import { startNode } from './node-pods.fixture.ts';

describe('a node answers whom the cluster knows', () => {
  let cluster: TestCluster;
  let port: number;

  beforeAll(async () => {
    cluster = await startNode({ https: true });
    const node = await cluster.settle(cluster.api.get(Node, { namespace: '', name: 'node-1' }));
    port = node?.status?.daemonEndpoints?.kubeletEndpoint?.Port ?? 0;
  });
  afterAll(() => cluster.close());

  /** To the kubelet itself, with the path as it stands. */
  const get = (
    path: string,
    agent: Agent,
    token?: string,
  ): Promise<{ status?: number; text: string; resumed: boolean }> =>
    new Promise((resolve, reject) => {
      const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
      const options = { host: '127.0.0.1', port, path, headers, agent, rejectUnauthorized: false };
      request(options, (response) => {
        const resumed = (response.socket as TLSSocket).isSessionReused();
        let text = '';
        response.on('data', (part) => {
          text += String(part);
        });
        response.on('end', () =>
          resolve({ ...(response.statusCode && { status: response.statusCode }), text, resumed }),
        );
      })
        .on('error', reject)
        .end();
    });

  it('and not a client without a certificate, however often it comes back', async () => {
    const agent = new Agent();
    expect(await get('/pods', agent)).toEqual({ status: 401, text: 'Unauthorized', resumed: false });
    expect(await get('/pods', agent)).toEqual({ status: 401, text: 'Unauthorized', resumed: true });
  });

  it('but any number of times one that has shown its certificate', async () => {
    const { certificate: cert, key } = cluster.certificates.admin;
    const agent = new Agent({ cert, key });
    expect(await get('/healthz', agent)).toEqual({ status: 200, text: 'ok', resumed: false });
    expect(await get('/healthz', agent)).toEqual({ status: 200, text: 'ok', resumed: true });
  });

  it('and asks what the user of any other certificate may do', async () => {
    const authority = CertificateAuthority.load(cluster.certificates.authority);
    const pods = (pair?: KeyPair) =>
      cluster.settle(get('/pods', new Agent({ cert: pair?.certificate, key: pair?.key })));
    expect(await pods(await authority.issue({ commonName: 'jane' }))).toMatchObject({
      status: 403,
      text: 'Forbidden (user=jane, verb=get, resource=nodes, subresource(s)=[pods proxy])\n',
    });
    expect(await pods(cluster.certificates.kubelets['node-1'])).toMatchObject({ status: 401 });
  });

  it('and lets the API server in as the user whose role says so', async () => {
    const { certificate: cert, key } = cluster.certificates.apiserverToKubelet;
    const pods = () => cluster.settle(get('/pods', new Agent({ cert, key })));
    expect(await pods()).toMatchObject({ status: 200 });
    const binding = '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/system:kubelet-api-admin';
    expect((await cluster.raw.request('DELETE', binding)).status).toBe(200);
    await cluster.time.advance('31s');
    expect(await pods()).toMatchObject({
      status: 403,
      text: 'Forbidden (user=kube-apiserver-kubelet-client, verb=get, resource=nodes, subresource(s)=[pods proxy])\n',
    });
  });

  it('and asks for the right to go where a path leads, not where it begins', async () => {
    const { body } = await cluster.raw.post('/api/v1/namespaces/default/serviceaccounts/default/token', { spec: {} });
    const refused = async (path: string) => (await cluster.settle(get(path, new Agent(), body.status.token))).text;
    expect(await refused('/metrics')).toContain('subresource(s)=[metrics]');
    expect(await refused('/metrics/../exec/default/web/main')).toContain('subresource(s)=[proxy]');
    expect(await refused('/metrics/%2e%2e/exec/default/web/main')).toContain('subresource(s)=[proxy]');
  });
});
