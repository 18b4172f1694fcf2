import { createPrivateKey, createPublicKey, generateKeyPair, type KeyObject, webcrypto } from 'node:crypto';
import { promisify } from 'node:util';
import type * as X509 from '@peculiar/x509';
import {
  alternativeNames,
  authorityKeyIdentifier,
  type CertificateTerms,
  subjectName,
  usageExtensions,
} from './certificate-parts.ts';
import type { KeyPair } from './key-pair.ts';
import type { SigningRequest } from './signing-request.ts';
import { x509Library } from './x509-library.ts';

/** `size` is in bits: of the modulus, or of the NIST curve. */
export type KeyKind =
  { readonly algorithm: 'RSA' | 'ECDSA'; readonly size: number } | { readonly algorithm: 'Ed25519' };

/** The whole content of a certificate but for its key and issuer. */
export interface CertificateOrder
  extends CertificateTerms,
    Pick<SigningRequest, 'subject' | 'dnsNames' | 'emailAddresses' | 'ipAddresses' | 'uris'> {
  readonly isCa: boolean;
}

export async function generatePrivateKey(kind: KeyKind): Promise<KeyObject> {
  const generate = promisify(generateKeyPair);
  if (kind.algorithm === 'Ed25519') return (await generate('ed25519', {})).privateKey;
  if (kind.algorithm === 'RSA') return (await generate('rsa', { modulusLength: kind.size })).privateKey;
  return (await generate('ec', { namedCurve: `P-${kind.size}` })).privateKey;
}

/** `undefined` for a key that cannot sign certificates here. */
export function keyKindOf({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): KeyKind | undefined {
  if (type === 'ed25519') return { algorithm: 'Ed25519' };
  if (type === 'rsa') return { algorithm: 'RSA', size: details?.modulusLength ?? 0 };
  const size = { prime256v1: 256, secp384r1: 384, secp521r1: 521 }[details?.namedCurve ?? ''];
  return size === undefined ? undefined : { algorithm: 'ECDSA', size };
}

/** A certificate for the private `key`, as PEM: signed by `ca`, or else self-signed. */
export async function signOrder(order: CertificateOrder, key: KeyObject, ca?: KeyPair): Promise<string> {
  const x509 = await x509Library();
  const issuer = ca && new x509.X509Certificate(ca.certificate);
  const subject = subjectName(x509, order);
  const names = alternativeNames(order);
  const publicKey = new x509.PublicKey(createPublicKey(key).export({ format: 'pem', type: 'spki' }).toString());
  // OpenSSL needs both identifiers to choose among certificates with one subject, as in a bundle after a renewal.
  const identifier = await x509.SubjectKeyIdentifierExtension.create(publicKey, false, webcrypto);
  const extensions: X509.Extension[] = [
    new x509.BasicConstraintsExtension(order.isCa, undefined, true),
    ...usageExtensions(x509, order),
    identifier,
    issuer ? await authorityKeyIdentifier(x509, issuer) : new x509.AuthorityKeyIdentifierExtension(identifier.keyId),
    // RFC 5280, 4.2.1.6: critical where the subject is empty.
    ...(names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names, order.subject.length === 0)]),
  ];
  const certificate = await x509.X509CertificateGenerator.create(
    {
      notBefore: new Date(order.notBefore),
      notAfter: new Date(order.notAfter),
      subject,
      issuer: issuer?.subjectName ?? subject,
      publicKey,
      extensions,
      ...(await signingWith(ca ? createPrivateKey(ca.key) : key)),
    },
    webcrypto,
  );
  return `${certificate.toString('pem')}\n`;
}

async function signingWith(key: KeyObject) {
  const kind = keyKindOf(key);
  if (kind === undefined) throw new RangeError('the signing key is not RSA, ECDSA on a NIST curve, or Ed25519');
  const signingAlgorithm = algorithmOf(kind);
  const der = key.export({ format: 'der', type: 'pkcs8' });
  return {
    signingAlgorithm,
    signingKey: await webcrypto.subtle.importKey('pkcs8', der, signingAlgorithm, false, ['sign']),
  };
}

/** Longer keys sign longer hashes. */
function algorithmOf(kind: KeyKind): { name: string; hash?: string; namedCurve?: string } {
  if (kind.algorithm === 'Ed25519') return { name: 'Ed25519' };
  const { algorithm, size } = kind;
  if (algorithm === 'ECDSA') return { name: 'ECDSA', namedCurve: `P-${size}`, hash: `SHA-${Math.min(size, 512)}` };
  return { name: 'RSASSA-PKCS1-v1_5', hash: size >= 4096 ? 'SHA-512' : size >= 3072 ? 'SHA-384' : 'SHA-256' };
}
