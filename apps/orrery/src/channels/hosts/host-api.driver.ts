import { once } from 'node:events';
import { createServer } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import type { KeyPair } from '@orrery/certificates';
import { type AdminHandler, adminListener, closeAdmin, requestBytesMax } from '../admin/admin-socket.driver.ts';
import { hostApiPort } from './host-ports.ts';

const connectionsMax = 256;
/** The body of a request may be an image. */
const requestTimeoutMs = 3_600_000;
const handshakeTimeoutMs = 10_000;

/** Called for each connection, since certificates are renewed. A server has the API server's certificate, a worker its kubelet's. */
export type HostCredentials = () => { readonly authority: string; readonly serving: KeyPair };

interface HostApi {
  /** Requests in progress get `graceMs` to finish. Default: none. */
  stop(graceMs?: number): Promise<void>;
}

/** Serves a launcher's requests to other hosts, with mutual TLS. The CSR API signs no certificate for `system:masters`. */
export async function serveHostApi(credentials: HostCredentials, handler: AdminHandler): Promise<HostApi> {
  const context = () => {
    const { authority: ca, serving } = credentials();
    return { ca, cert: serving.certificate, key: serving.key, minVersion: 'TLSv1.3' as const };
  };
  const anonymous: AdminHandler = async (path) => {
    if (/^\/admit\/.{1,4096}$/.test(path)) return handler(path);
    throw new Error('this request needs a client certificate of system:masters');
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
      const chosen = isAdministrator(incoming.socket as TLSSocket) ? handler : anonymous;
      adminListener(chosen)(incoming, outgoing);
    },
  );
  server.maxConnections = connectionsMax;
  server.prependListener('connection', () => {
    if (isDeepStrictEqual(current, context())) return;
    current = context();
    server.setSecureContext(current);
  });
  await once(server.listen(hostApiPort, '0.0.0.0'), 'listening');
  return {
    async stop(graceMs) {
      if (graceMs) await Promise.race([once(server.close(), 'close'), sleep(graceMs)]);
      await closeAdmin(server);
    },
  };
}

function isAdministrator(socket: TLSSocket): boolean {
  return socket.authorized && [socket.getPeerCertificate().subject?.O].flat().includes('system:masters');
}
