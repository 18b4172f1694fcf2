import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import type { Secret } from '@orrery/api/objects';
import { orElse } from '@orrery/runtime';

/** The certificates of a PEM bundle in base64; none where one is invalid. */
export function readBundle(base64 = ''): X509Certificate[] {
  const blocks = Buffer.from(base64, 'base64')
    .toString()
    .match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  return orElse(() => (blocks ?? []).map((block) => new X509Certificate(block)), []);
}

export function encodeBundle(certificates: readonly X509Certificate[]): string {
  return Buffer.from(certificates.join('')).toString('base64');
}

/** `undefined` where `tls.key` is missing or invalid. */
export function readKey(secret: Secret | undefined): KeyObject | undefined {
  return orElse(() => createPrivateKey(Buffer.from(secret?.data?.['tls.key'] ?? '', 'base64')), undefined);
}

export interface TlsPair {
  readonly leaf: X509Certificate;
  readonly key: KeyObject;
}

/** `undefined` unless the Secret has a certificate and its key. */
export function readPair(secret: Secret | undefined): TlsPair | undefined {
  const [leaf] = readBundle(secret?.data?.['tls.crt']);
  const key = readKey(secret);
  return key && leaf?.checkPrivateKey(key) ? { leaf, key } : undefined;
}

export function distinct(certificates: readonly X509Certificate[]): X509Certificate[] {
  return [...new Map(certificates.map((one) => [one.fingerprint256, one])).values()];
}
