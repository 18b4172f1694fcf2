import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { Secret } from '../../generated/kinds.ts';

/** A TLS Secret is accepted even if its certificate and key are not a pair. */
export function tlsSecretWarnings({ type, data = {} }: Secret): string[] {
  if (type !== 'kubernetes.io/tls') return [];
  const certificate = Buffer.from(data['tls.crt'] ?? '', 'base64');
  const key = Buffer.from(data['tls.key'] ?? '', 'base64');
  if (!certificate.includes('-----BEGIN ')) return ['tls: failed to find any PEM data in certificate input'];
  if (!key.includes('-----BEGIN ')) return ['tls: failed to find any PEM data in key input'];
  let parsed: X509Certificate | undefined;
  try {
    parsed = new X509Certificate(certificate);
    return parsed.checkPrivateKey(createPrivateKey(key)) ? [] : ['tls: private key does not match public key'];
  } catch {
    return [parsed ? 'tls: failed to parse private key' : 'x509: malformed certificate'];
  }
}
