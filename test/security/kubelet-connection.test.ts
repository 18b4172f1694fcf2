import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import type { KeyPair } from '@orrery/service';
import { startCluster, type TestCluster } from '@orrery/testing';

/** Answers as a kubelet does; `subjects` has those of the certificates of all clients that got that far. */
class NamingKubelet {
  readonly subjects: object[] = [];
  private constructor(readonly server: Server) {}

  static async start({ certificate, key }: KeyPair, clientAuthority: string): Promise<NamingKubelet> {
    const server = createServer({ cert: certificate, key, ca: clientAuthority, requestCert: true });
    const kubelet = new NamingKubelet(server);
    server.on('request', ({ socket }, response) => {
      kubelet.subjects.push({ ...(socket as TLSSocket).getPeerCertificate().subject });
      response.end('a log');
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return kubelet;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}

describe('the API server on its way to a kubelet', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ https: true, time: 'real', services: ['storage', 'apiserver'] });
    await cluster.raw.post('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
    await cluster.raw.post('/api/v1/nodes', { metadata: { name: 'node-1' } });
    const containers = [{ name: 'web', image: 'hello:1' }];
    const pod = { metadata: { name: 'web' }, spec: { nodeName: 'node-1', containers } };
    await cluster.raw.post('/api/v1/namespaces/default/pods', pod);
  });
  afterAll(() => cluster.close());

  /** Asks for a log of the node whose kubelet has this certificate. */
  async function logFrom(identity: KeyPair) {
    const kubelet = await NamingKubelet.start(identity, cluster.certificates.authority.certificate);
    try {
      const { port: Port } = kubelet.server.address() as AddressInfo;
      const addresses = [{ type: 'InternalIP', address: '127.0.0.1' }];
      const status = { addresses, daemonEndpoints: { kubeletEndpoint: { Port } } };
      const contentType = 'application/merge-patch+json';
      await cluster.raw.request('PATCH', '/api/v1/nodes/node-1/status', { status }, { contentType });
      const { status: code, text } = await cluster.raw.get('/api/v1/namespaces/default/pods/web/log');
      return { code, text, subjects: kubelet.subjects };
    } finally {
      await kubelet.stop();
    }
  }

  it('shows its own certificate, which is of no group', async () => {
    const own = cluster.certificates.kubelets['node-1'] as KeyPair;
    const subjects = [{ CN: 'kube-apiserver-kubelet-client' }];
    expect(await logFrom(own)).toEqual({ code: 200, text: 'a log', subjects });
  });

  it('asks nothing of a server that another authority calls a kubelet', async () => {
    const stranger = await CertificateAuthority.create('kubernetes');
    const identity = await stranger.issue({ commonName: 'system:node:node-1', names: ['node-1', '127.0.0.1'] });
    expect(await logFrom(identity)).toEqual({ code: 503, text: expect.stringContaining('certificate'), subjects: [] });
  });
});
