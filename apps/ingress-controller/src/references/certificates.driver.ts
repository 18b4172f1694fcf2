import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { Secret } from '@orrery/api/objects';
import { modernCiphers } from '@orrery/service';
import type { Certificate } from '../routing/route.ts';

/** A changed Secret is a new object, so entries end with the version that they were made from. */
const certificates = new WeakMap<Secret, Certificate | string>();
const contexts = new WeakMap<Certificate, SecureContext>();

/** The certificate of a Secret, or why it cannot serve. */
export function certificateIn(secret: Secret): Certificate | string {
  return certificates.getOrInsertComputed(secret, () => read(secret));
}

export function secureContextOf(certificate: Certificate): SecureContext {
  return contexts.getOrInsertComputed(certificate, () =>
    createSecureContext({ ...certificate, ciphers: modernCiphers }),
  );
}

function read({ data = {} }: Secret): Certificate | string {
  const text = (name: string) => Buffer.from(data[name] ?? '', 'base64').toString();
  const certificate = { cert: text('tls.crt'), key: text('tls.key') };
  let part = 'tls.key';
  try {
    const key = createPrivateKey(certificate.key);
    part = 'tls.crt';
    if (!new X509Certificate(certificate.cert).checkPrivateKey(key)) return 'tls.key does not belong to tls.crt';
    secureContextOf(certificate);
    return certificate;
  } catch (error) {
    return `${part} is not usable (${(error as Error).message})`;
  }
}
