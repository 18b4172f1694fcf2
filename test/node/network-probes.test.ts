import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import {
  createServer as createHttp2Server,
  createSecureServer,
  type Http2ServerRequest,
  type Http2ServerResponse,
} from 'node:http2';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { expect, it } from '@jest/globals';
import { KubernetesRelease, type Probe } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';
import { HostProbeNetwork } from '../../apps/kubelet/src/probes/host-probe-network.driver.ts';
import type { ProbeContext } from '../../apps/kubelet/src/probes/probe-context.ts';
import type { RequestTarget } from '../../apps/kubelet/src/probes/probe-request.ts';
import { runProbe } from '../../apps/kubelet/src/probes/probe-run.ts';

/** Returns only when the probe has closed its connection. */
async function probe(
  server: Server,
  probeOf: (port: number) => Probe,
  { version, timeoutMs = 10_000 }: { version?: string; timeoutMs?: number } = {},
) {
  const podIp = '127.0.0.1';
  await once(server.listen(0, podIp), 'listening');
  const context: Partial<ProbeContext> = {
    probeNetwork: new HostProbeNetwork(),
    release: KubernetesRelease.of({ kubernetesVersion: version }),
  };
  const target = { pod: { metadata: {}, spec: {} }, container: {}, podIp, timeoutMs } as RequestTarget;
  const result = await runProbe(context as ProbeContext, probeOf((server.address() as AddressInfo).port), target);
  await new Promise((resolve) => server.close(resolve));
  return result;
}

const grpc = (mode?: string) => (port: number) => ({ grpc: { port, mode } });

function answerServing(request: Http2ServerRequest, response: Http2ServerResponse): void {
  request.resume().once('end', () => response.end(Buffer.from([0, 0, 0, 0, 2, 8, 1])));
}

it.each([
  [undefined, 'kube-probe/1.38'],
  ['1.33', 'kube-probe/1.33'],
  ['1.38', 'kube-probe/1.38'],
])('an HTTP probe of version %s has the user agent %s', async (version, output) => {
  const server = createHttpServer((request, response) => response.end(request.headers['user-agent']));
  expect(await probe(server, (port) => ({ httpGet: { port } }), { version })).toEqual({ kind: 'success', output });
});

it("a gRPC probe succeeds only in the server's mode, and accepts an unknown CA", async () => {
  const cluster = await startCluster({ services: ['storage', 'apiserver'], nodes: 0, time: 'real', https: true });
  const { certificate: cert, key } = cluster.certificates.apiserver;
  await cluster.close();

  for (const mode of [undefined, 'Plaintext', 'TLS']) {
    const secure = await probe(createSecureServer({ cert, key }, answerServing), grpc(mode));
    const plain = await probe(createHttp2Server(answerServing), grpc(mode));
    expect([secure.kind, plain.kind]).toEqual(mode === 'TLS' ? ['success', 'failure'] : ['failure', 'success']);
  }
});

it('a gRPC probe times out in a stalled TLS handshake', async () => {
  const silent = createServer((socket) => socket.resume());
  expect((await probe(silent, grpc('TLS'), { timeoutMs: 50 })).output).toContain('timeout: failed to connect');
});
