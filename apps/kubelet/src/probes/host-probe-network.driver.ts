import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { connectIn } from '@orrery/runtime';
import { portOf } from '@orrery/runtime/http';
import { decodeHealthResponse, encodeHealthRequest } from './grpc-health.ts';
import { type ProbeResponse, probeGet } from './probe-get.driver.ts';
import type { GrpcProbe, HttpProbe, ProbeNetwork, TcpProbe } from './probe-network.ts';

const redirectsMax = 10;

/** Resolves with `undefined` where the machine can connect itself. */
type Dialer = (host: string, port: number, timeoutMs: number) => Promise<Socket | undefined>;

/** Probes over the machine's network, with the error texts that Go's client has. */
export class HostProbeNetwork implements ProbeNetwork {
  constructor(private readonly dial: Dialer = async () => undefined) {}

  async http(probe: HttpProbe): Promise<{ status: number; body: string }> {
    let url = new URL(`${probe.scheme.toLowerCase()}://${hostText(probe.host)}:${probe.port}${probe.path}`);
    for (let redirects = 0; redirects < redirectsMax; redirects++) {
      const socket = await this.dial(probe.host, portOf(url), probe.timeoutMs).catch((cause: Error) => {
        throw new Error(`Get "${withPort(url)}": ${cause.message}`, { cause });
      });
      const answer = await get(url, probe, socket);
      if (answer.location === undefined) return answer;
      const next = new URL(answer.location, url);
      if (next.hostname !== url.hostname) return answer;
      url = next;
    }
    throw new Error(`Get "${withPort(url)}": stopped after 10 redirects`);
  }

  async tcp({ host, port, timeoutMs }: TcpProbe): Promise<void> {
    const connected = await this.dial(host, port, timeoutMs);
    if (connected) return void connected.destroy();
    const socket = connect({ host, port });
    socket.setTimeout(timeoutMs, () => socket.destroy(new Error(`dial tcp ${host}:${port}: i/o timeout`)));
    await once(socket, 'connect').catch((error: Error) => Promise.reject(new Error(dialText(error, host, port))));
    socket.destroy();
  }

  async grpc({ host, port, service, timeoutMs, usesTls }: GrpcProbe): Promise<void> {
    const plain = await this.dial(host, port, timeoutMs);
    const socket = usesTls
      ? connectTls({ host, port, socket: plain, ALPNProtocols: ['h2'], rejectUnauthorized: false })
      : plain;
    const origin = `${usesTls ? 'https' : 'http'}://${hostText(host)}:${port}`;
    return new Promise((resolve, reject) => {
      const session = connectHttp2(origin, socket && { createConnection: () => socket });
      const fail = (message: string) => {
        session.destroy();
        // The session would wait for a stalled TLS handshake.
        socket?.destroy();
        reject(new Error(message));
      };
      const late = `timeout: failed to connect service "${host}:${port}" within ${timeoutMs / 1000}s: context deadline exceeded`;
      session.setTimeout(timeoutMs, () => fail(late));
      session.once('error', (error) => fail(`error: failed to connect service: ${dialText(error, host, port)}`));
      const stream = session.request({
        ':method': 'POST',
        ':path': '/grpc.health.v1.Health/Check',
        'content-type': 'application/grpc',
        te: 'trailers',
      });
      const parts: Buffer[] = [];
      stream.on('data', (part: Buffer) => parts.push(part));
      stream.once('error', (error) => fail(error.message));
      stream.once('end', () => {
        session.close();
        const status = decodeHealthResponse(Buffer.concat(parts));
        if (status === 'SERVING') resolve();
        else fail(`service unhealthy (responded with "${status}")`);
      });
      stream.end(encodeHealthRequest(service));
    });
  }
}

/**
 * A probe that names a loopback address means the node's, where a pod with `hostNetwork` listens. `nodeNetwork`: file of the node's network namespace,
 * where that is not the machine's. `isAlwaysUsed`: not only for its loopback addresses.
 */
export function nodeDialer(nodeNetwork: string | undefined, isAlwaysUsed = false): Dialer {
  return async (host, port, timeoutMs) => {
    const isLoopback = /^(localhost|::1|127(\.\d+){3})$/.test(host);
    if (nodeNetwork === undefined || !(isLoopback || isAlwaysUsed)) return undefined;
    return connectIn(nodeNetwork, host, port, timeoutMs).catch((cause: Error) => {
      const code = /\bE(CONNREFUSED|HOSTUNREACH)\b/.exec(cause.message)?.[0];
      throw code ? new Error(dialText(Object.assign(cause, { code }), host, port), { cause }) : cause;
    });
  };
}

/** Connects by `open`, whose errors are those of `net.connect`. */
export function probeDialer(open: (port: number, signal: AbortSignal) => Promise<Duplex>): Dialer {
  return async (host, port, timeoutMs) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const socket = await open(port, signal).catch((cause: Error) => {
      throw new Error(signal.aborted ? `dial tcp ${host}:${port}: i/o timeout` : dialText(cause, host, port), {
        cause,
      });
    });
    return socket as Socket;
  };
}

async function get(url: URL, probe: HttpProbe, socket: Socket | undefined): Promise<ProbeResponse> {
  const signal = AbortSignal.timeout(probe.timeoutMs);
  try {
    return await probeGet(probe, { url, socket, signal });
  } catch (cause) {
    const late = 'context deadline exceeded (Client.Timeout exceeded while awaiting headers)';
    const problem = signal.aborted ? late : dialText(cause as Error, url.hostname, portOf(url));
    throw new Error(`Get "${withPort(url)}": ${problem}`, { cause });
  }
}

/** `URL` leaves out a port that the protocol has by default; Go's client is given it, and shows it. */
export function withPort(url: URL): string {
  return `${url.protocol}//${url.hostname}:${portOf(url)}${url.pathname}${url.search}`;
}

function dialText(error: Error, host: string, port: number): string {
  const code = 'code' in error ? error.code : undefined;
  if (code === 'ECONNREFUSED') return `dial tcp ${host}:${port}: connect: connection refused`;
  if (code === 'EHOSTUNREACH') return `dial tcp ${host}:${port}: connect: no route to host`;
  if (code === 'ECONNRESET') return 'EOF';
  return error.message;
}

function hostText(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}
