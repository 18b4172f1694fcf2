import { once } from 'node:events';
import { createServer as createPlainServer } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import type { KeyPair } from '@orrery/certificates';
import { ConnectionLimit } from '@orrery/runtime/http';
import { type AdminHandler, adminListener, closeServer, requestBytesMax } from '../admin/admin-socket.driver.ts';
import { isOtherCluster } from './cluster-server-name.ts';
import { hostApiPort } from './host-ports.ts';

/** Of anonymous clients, and of all clients until their handshake has ended. */
const strangersMax = 128;
const strangerHeaderBytesMax = 8 * 1024;
/** An admission waits for the other servers. */
const strangerTimeoutMs = 120_000;
/** The body of a request may be an image. */
const requestTimeoutMs = 3_600_000;
const handshakeTimeoutMs = 10_000;

/** Called for each connection, since certificates are renewed. A server has the API server's certificate, a worker its kubelet's. */
export type HostCredentials = () => {
  readonly authority: string;
  readonly serving: KeyPair;
  /** Of a server whose cluster has one. */
  readonly clusterId?: string | undefined;
};

interface HostApi {
  readonly port: number;
  /** Requests in progress get `graceMs` to finish. Default: none. */
  stop(graceMs?: number): Promise<void>;
}

/** Serves a launcher's requests to other hosts, with mutual TLS. The CSR API signs no certificate for `system:masters`. */
export async function serveHostApi(
  credentials: HostCredentials,
  handler: AdminHandler,
  { port = hostApiPort, address = '0.0.0.0' } = {},
): Promise<HostApi> {
  const context = () => {
    const { authority: ca, serving } = credentials();
    return { ca, cert: serving.certificate, key: serving.key, minVersion: 'TLSv1.3' as const };
  };
  let current = context();
  const server = createServer(
    {
      ...current,
      requestCert: true,
      rejectUnauthorized: false,
      maxHeaderSize: requestBytesMax,
      handshakeTimeout: handshakeTimeoutMs,
      requestTimeout: requestTimeoutMs,
      keepAlive: true,
      keepAliveInitialDelay: handshakeTimeoutMs,
    },
    (incoming, outgoing) => {
      const isOther = isOtherCluster((incoming.socket as TLSSocket).servername, credentials().clusterId);
      adminListener(isOther ? refuseOtherCluster : handler)(incoming, outgoing);
    },
  );
  const strangers = new ConnectionLimit(server, strangersMax);
  const serveStranger = strangerService(handler);
  // The limits of HTTP are a server's, so the client's certificate chooses the server.
  const [serveAdministrator] = server.listeners('secureConnection');
  server.removeAllListeners('secureConnection').on('secureConnection', (socket) => {
    if (!isAdministrator(socket)) return serveStranger(socket);
    strangers.exempt(socket);
    serveAdministrator?.call(server, socket);
  });
  server.prependListener('connection', () => {
    if (isDeepStrictEqual(current, context())) return;
    current = context();
    server.setSecureContext(current);
  });
  await once(server.listen(port, address), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    async stop(graceMs) {
      strangers.closeAll();
      if (graceMs) await Promise.race([once(server.close(), 'close'), sleep(graceMs)]);
      strangers.closeAll();
      await closeServer(server);
    },
  };
}

/** One small request for each connection, which only a joining server has reason to send. */
function strangerService(handler: AdminHandler): (socket: TLSSocket) => void {
  const respond = adminListener(async (path) => {
    if (/^\/admit\/.{1,4096}$/.test(path)) return handler(path);
    throw new Error('this request needs a client certificate of system:masters');
  });
  const server = createPlainServer({ maxHeaderSize: strangerHeaderBytesMax }, (incoming, outgoing) =>
    respond(incoming, outgoing.setHeader('connection', 'close')),
  );
  server.maxRequestsPerSocket = 1;
  return (socket) => {
    const timer = setTimeout(() => socket.destroy(), strangerTimeoutMs).unref();
    server.emit(
      'connection',
      socket.once('close', () => clearTimeout(timer)),
    );
  };
}

function refuseOtherCluster(): Promise<never> {
  return Promise.reject(
    new Error(
      'it runs another cluster with the same CA, from a restore or a reset of the quorum. If that was a mistake, run orrery down there, and start its earlier data directory',
    ),
  );
}

function isAdministrator(socket: TLSSocket): boolean {
  return socket.authorized && [socket.getPeerCertificate().subject?.O].flat().includes('system:masters');
}
