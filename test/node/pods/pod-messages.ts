import type { TestCluster } from '@orrery/testing';
import { WebSocket } from 'ws';

/** All messages of a WebSocket to `pods/<path>` of the default namespace until the server ends it. Needs a cluster with the option `https`. */
export function podMessages(cluster: TestCluster, path: string, protocol: string): Promise<Buffer[]> {
  const { admin, authority } = cluster.certificates;
  const url = `wss://127.0.0.1:${cluster.apiPort}/api/v1/namespaces/default/pods/${path}`;
  const tls = { ca: authority.certificate, cert: admin.certificate, key: admin.key };
  const socket = new WebSocket(url, [protocol], tls);
  const messages: Buffer[] = [];
  socket.on('message', (data: Buffer) => messages.push(data));
  return new Promise((resolve, reject) => {
    socket.once('close', () => resolve(messages)).once('error', reject);
  });
}
