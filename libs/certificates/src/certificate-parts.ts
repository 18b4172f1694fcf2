import { webcrypto } from 'node:crypto';
import type { Milliseconds } from '@orrery/runtime';
import type * as X509 from '@peculiar/x509';
import type { AlternativeName, KeyUsage } from './certificate-der.ts';
import type { SigningRequest } from './signing-request.ts';

type Library = typeof X509;

/** What the holder of a certificate may do with it, and when. */
export interface CertificateTerms {
  readonly notBefore: Milliseconds;
  readonly notAfter: Milliseconds;
  readonly keyUsages: readonly KeyUsage[];
  /** Object identifiers: `1.3.6.1.5.5.7.3.2` is the authentication of a client. */
  readonly extendedKeyUsages: readonly string[];
}

export function subjectName(x509: Library, { subject }: Pick<SigningRequest, 'subject'>): X509.Name {
  // As they are: of a mere text the library would read `#` and `\\` as the beginnings of something else.
  return new x509.Name(subject.map(({ type, value }) => ({ [type]: [{ utf8String: value }] })));
}

export function alternativeNames(
  request: Pick<SigningRequest, 'dnsNames' | 'emailAddresses' | 'ipAddresses' | 'uris'>,
): AlternativeName[] {
  return [
    ...request.dnsNames.map((value) => ({ type: 'dns' as const, value })),
    ...request.emailAddresses.map((value) => ({ type: 'email' as const, value })),
    ...request.ipAddresses.map((value) => ({ type: 'ip' as const, value })),
    ...request.uris.map((value) => ({ type: 'url' as const, value })),
  ];
}

export function usageExtensions(x509: Library, { keyUsages, extendedKeyUsages }: CertificateTerms): X509.Extension[] {
  const usages = keyUsages.reduce((all, usage) => all | x509.KeyUsageFlags[usage], 0);
  return [
    ...(usages === 0 ? [] : [new x509.KeyUsagesExtension(usages, true)]),
    ...(extendedKeyUsages.length === 0 ? [] : [new x509.ExtendedKeyUsageExtension([...extendedKeyUsages])]),
  ];
}

/** The CA's own name for its key: others may have hashed it in another way, and clients compare the two. */
export async function authorityKeyIdentifier(x509: Library, issuer: X509.X509Certificate): Promise<X509.Extension> {
  const own = issuer.extensions.find((extension) => extension instanceof x509.SubjectKeyIdentifierExtension);
  return own
    ? new x509.AuthorityKeyIdentifierExtension(own.keyId)
    : x509.AuthorityKeyIdentifierExtension.create(issuer, false, webcrypto);
}
