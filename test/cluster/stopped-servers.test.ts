import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Node } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ https: true, time: 'real' });
});
afterAll(() => cluster.close());

function handshake(socket: Socket): Promise<string> {
  const secure = connectTls({ socket, rejectUnauthorized: false });
  return new Promise<string>((resolve) => {
    secure.on('secureConnect', () => resolve('served'));
    secure.on('error', () => resolve('disconnected')).on('close', () => resolve('disconnected'));
  }).finally(() => secure.destroy());
}

/** Connections are accepted in order, so the server has the first once it has served the second. */
async function acceptedConnection(port: number): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
  await once(socket, 'connect');
  expect(await handshake(connect(port, '127.0.0.1'))).toBe('served');
  return socket;
}

describe('a client that has connected, but not finished its TLS handshake', () => {
  it('is disconnected by the crash of a kubelet', async () => {
    const node = await cluster.waitFor(Node, { namespace: '', name: 'node-1' }, (found) => found !== undefined);
    const socket = await acceptedConnection(node?.status.daemonEndpoints?.kubeletEndpoint?.Port ?? 0);
    await cluster.crash('kubelet-node-1');
    expect(await handshake(socket)).toBe('disconnected');
  });

  it('is disconnected by the crash of an API server, whose watch would never send or end', async () => {
    const socket = await acceptedConnection(cluster.apiPort ?? 0);
    await cluster.crash('apiserver-1');
    const outcome = await handshake(socket);
    await cluster.start('apiserver-1');
    expect(outcome).toBe('disconnected');
  });
});
