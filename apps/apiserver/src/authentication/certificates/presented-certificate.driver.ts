import type { TLSSocket } from 'node:tls';
import { BoundedMap } from '@orrery/runtime';
import type { PresentedCertificate } from './presented-certificate.ts';

const presented = new WeakMap<TLSSocket, PresentedCertificate | undefined>();
const sentAlongMax = 1_000;
/** What clients sent along with their own certificate, by its fingerprint: a TLS session that is resumed has only that one. */
const sentAlong = new BoundedMap<string, readonly Uint8Array[]>(sentAlongMax);

/**
 * What the client of a connection has shown, `undefined` where it has shown nothing. The server asks for certificates, refuses none (`rejectUnauthorized`),
 * and knows the authorities of clients and of proxies together.
 */
export function presentedCertificate(socket: TLSSocket): PresentedCertificate | undefined {
  return presented.getOrInsertComputed(socket, read);
}

function read(socket: TLSSocket): PresentedCertificate | undefined {
  // Absent on connections that are not encrypted.
  const own = socket.getPeerX509Certificate?.();
  if (own === undefined) return undefined;
  const others: Uint8Array[] = [];
  for (let next = own.issuerCertificate; next !== undefined; next = next.issuerCertificate) others.push(next.raw);
  if (others.length > 0) sentAlong.set(own.fingerprint256, others);
  const chain = [own.raw, ...(socket.isSessionReused() ? (sentAlong.get(own.fingerprint256) ?? others) : others)];
  return socket.authorized ? { chain } : { chain, problem: String(socket.authorizationError) };
}
