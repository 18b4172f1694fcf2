/** @needs linux */
import { once } from 'node:events';
import { request } from 'node:http';
import { type ConnectionOptions, connect, getCiphers, type TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Node } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { exchange } from '../support/https-exchange.ts';
import { nodeNetworkServices } from '../support/obedient-machine.ts';
import { listeningPorts } from './listening-ports.ts';

let cluster: TestCluster;
let ports: number[];
let apiPort: number;
let kubeletPort: number;

beforeAll(async () => {
  const before = listeningPorts();
  cluster = await startCluster({ https: true, time: 'real', moreServices: nodeNetworkServices });
  ports = listeningPorts().filter((port) => !before.includes(port));
  apiPort = cluster.apiPort ?? 0;
  const node = await cluster.waitFor(Node, { namespace: '', name: 'node-1' }, (found) => found !== undefined);
  kubeletPort = node?.status.daemonEndpoints?.kubeletEndpoint?.Port ?? 0;
});
afterAll(() => cluster.close());

/** The HTTP status that a port answers without TLS, or why there is none. */
async function withoutTls(port: number): Promise<number | undefined> {
  const sent = request({ host: '127.0.0.1', port, agent: false });
  sent.end();
  try {
    const [response] = await once(sent, 'response');
    response.resume();
    return response.statusCode;
  } catch {
    return undefined;
  }
}

/** The protocol version and cipher suite that a server agrees to, or the reason why it does not. */
async function agreed(port: number, options: ConnectionOptions): Promise<string> {
  const socket: TLSSocket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ...options });
  try {
    await once(socket, 'secureConnect');
    return `${socket.getProtocol()} ${socket.getCipher().name}`;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? String(error);
  } finally {
    socket.destroy();
  }
}

describe('a cluster', () => {
  it('listens for the API and on the kubelet, by TLS only, and for streams that the kubelet has asked for', async () => {
    const answers = await Promise.all(ports.map(withoutTls));
    const plain = ports.filter((_, index) => answers[index] !== undefined);
    expect([ports.length, ports.includes(apiPort), ports.includes(kubeletPort)]).toEqual([3, true, true]);
    // Of the container runtime, on loopback: each connection needs a URL that is good once.
    expect([plain.length, plain.includes(apiPort), plain.includes(kubeletPort)]).toEqual([1, false, false]);
    expect(answers).toContain(400);
  });

  it.each(['API', 'kubelet'])('speaks TLS 1.2 and 1.3 on the port of the %s, and no older version', async (name) => {
    const port = name === 'API' ? apiPort : kubeletPort;
    // Without this, the client itself would refuse.
    const old = { minVersion: 'TLSv1', ciphers: 'DEFAULT@SECLEVEL=0' } as const;
    expect(await agreed(port, { ...old, maxVersion: 'TLSv1.1' })).toBe('ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION');
    expect(await agreed(port, { ...old, maxVersion: 'TLSv1.2' })).toMatch(/^TLSv1.2 /);
    expect(await agreed(port, {})).toMatch(/^TLSv1.3 /);
  });

  it.each(['API', 'kubelet'])(
    'takes no cipher suite on the port of the %s that is weak, or whose keys outlive the connection',
    async (name) => {
      const port = name === 'API' ? apiPort : kubeletPort;
      const suites = getCiphers().filter((suite) => !suite.startsWith('tls_'));
      const accepted = await Promise.all(
        suites.map((suite) => agreed(port, { maxVersion: 'TLSv1.2', ciphers: `${suite.toUpperCase()}:@SECLEVEL=0` })),
      );
      const taken = accepted.filter((answer) => answer.startsWith('TLSv1.2 '));
      expect(taken).toContain('TLSv1.2 ECDHE-ECDSA-AES256-GCM-SHA384');
      expect(taken.filter((answer) => !/^TLSv1\.2 ECDHE-ECDSA-.*(GCM|CHACHA20)/.test(answer))).toEqual([]);
    },
  );
});

it('no server shows its profile, not even to the administrator', async () => {
  const { certificates } = cluster;
  const statuses = [apiPort, kubeletPort].map(
    async (port) => (await exchange({ port, certificates }, '/debug/pprof/profile')).status,
  );
  expect(await Promise.all(statuses)).toEqual([404, 404]);
});

describe('a client that says nothing of itself', () => {
  const status = async (path: string) => {
    const { certificates } = cluster;
    return (await exchange({ port: apiPort, certificates }, path, { as: 'nobody' })).status;
  };

  it.each(['/healthz', '/livez', '/readyz', '/version'])('may read %s', async (path) => {
    expect(await status(path)).toBe(200);
  });

  it.each([
    '/',
    '/api',
    '/apis',
    '/metrics',
    '/openapi/v2',
    '/debug/pprof/',
    '/.well-known/openid-configuration',
    '/api/v1/namespaces/default/secrets',
    '/api/v1/nodes/node-1/proxy/pods',
  ])('may not read %s', async (path) => {
    expect(await status(path)).toBe(403);
  });
});
