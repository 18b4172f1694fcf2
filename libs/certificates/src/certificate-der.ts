import { formatTime, invariant, type Milliseconds } from '@orrery/runtime';
import { contentOf, element, membersOf, objectIdentifier, sequence, Tag } from './der.ts';

/** A certificate (RFC 5280, 4.1) before it is signed. All buffers are DER. */
export interface CertificateContent {
  /** Positive, without leading zeros. */
  readonly serialNumber: Uint8Array;
  readonly issuer: Buffer;
  readonly subject: Buffer;
  readonly notBefore: Milliseconds;
  readonly notAfter: Milliseconds;
  /** SubjectPublicKeyInfo. */
  readonly publicKey: Buffer;
  readonly extensions: readonly Buffer[];
}

/** Signs with SHA-256. */
export interface CertificateSigner {
  readonly isRsa: boolean;
  sign(content: Uint8Array): Uint8Array;
}

/** What the certificates that a CA issues say about it. */
export interface IssuerFields {
  readonly subject: Buffer;
  readonly publicKey: Buffer;
  readonly keyIdentifier: Buffer | undefined;
}

const subjectKeyIdentifierType = '2.5.29.14';
const isTrue = element(Tag.boolean, Uint8Array.of(0xff));

/** As PEM, without a final line break. */
export function signedCertificate(content: CertificateContent, { isRsa, sign }: CertificateSigner): string {
  const algorithm = isRsa
    ? sequence(objectIdentifier('1.2.840.113549.1.1.11'), element(Tag.null))
    : sequence(objectIdentifier('1.2.840.10045.4.3.2'));
  const version3 = element(Tag.explicit, element(Tag.integer, Uint8Array.of(2)));
  const signed = sequence(
    version3,
    element(Tag.integer, content.serialNumber),
    algorithm,
    content.issuer,
    sequence(time(content.notBefore), time(content.notAfter)),
    content.subject,
    content.publicKey,
    element(Tag.explicit + 3, sequence(...content.extensions)),
  );
  const certificate = sequence(signed, algorithm, element(Tag.bitString, Uint8Array.of(0), sign(signed)));
  const lines = certificate.toString('base64').match(/.{1,64}/g) ?? [];
  return ['-----BEGIN CERTIFICATE-----', ...lines, '-----END CERTIFICATE-----'].join('\n');
}

/** Of a well-formed certificate. */
export function issuerFields(certificate: Buffer): IssuerFields {
  const [signed] = membersOf(certificate);
  // Version 1 leaves out the version.
  const fields = (signed ? membersOf(signed) : []).filter(([tag]) => tag !== Tag.explicit);
  const [, , , , subject, publicKey, ...optional] = fields;
  invariant(subject !== undefined && publicKey !== undefined, 'a certificate has a subject and a key');
  const wanted = objectIdentifier(subjectKeyIdentifierType);
  const extensions = optional
    .filter(([tag]) => tag === Tag.explicit + 3)
    .flatMap((all) => membersOf(contentOf(all)).map(membersOf));
  const value = extensions.find(([type]) => type?.equals(wanted))?.at(-1);
  return { subject, publicKey, keyIdentifier: value && contentOf(contentOf(value)) };
}

/** The bits of the key in a SubjectPublicKeyInfo, whose hash identifies it (RFC 5280, 4.2.1.2). */
export function keyBits(publicKey: Buffer): Buffer {
  const [, bits] = membersOf(publicKey);
  invariant(bits !== undefined, 'a public key has bits');
  return contentOf(bits).subarray(1);
}

/** `type` is an object identifier. Values are UTF-8, or with `prefersPrintable` a PrintableString where that can hold them. */
export function distinguishedName(
  attributes: readonly { readonly type: string; readonly value: string }[],
  prefersPrintable = false,
): Buffer {
  const names = attributes.map(({ type, value }) => {
    const tag = prefersPrintable && /^[A-Za-z0-9 '()+,./:=?-]*$/.test(value) ? Tag.printableString : Tag.utf8String;
    return element(Tag.set, sequence(objectIdentifier(type), element(tag, Buffer.from(value))));
  });
  return sequence(...names);
}

export function basicConstraints(isCa: boolean): Buffer {
  return extension('2.5.29.19', isCa ? sequence(isTrue) : sequence(), true);
}

/** In the order of their bits. */
const keyUsageNames = [
  'digitalSignature',
  'nonRepudiation',
  'keyEncipherment',
  'dataEncipherment',
  'keyAgreement',
  'keyCertSign',
  'cRLSign',
  'encipherOnly',
  'decipherOnly',
] as const;

export type KeyUsage = (typeof keyUsageNames)[number];

/** At least one. */
export function keyUsage(usages: readonly KeyUsage[]): Buffer {
  const positions = usages.map((usage) => keyUsageNames.indexOf(usage));
  const bits = positions.reduce((all, position) => all | (0x8000 >> position), 0);
  const last = Math.max(...positions);
  const bytes = last < 8 ? [bits >> 8] : [bits >> 8, bits & 0xff];
  return extension('2.5.29.15', element(Tag.bitString, Uint8Array.of(7 - (last % 8), ...bytes)), true);
}

export function extendedKeyUsage(types: readonly string[]): Buffer {
  return extension('2.5.29.37', sequence(...types.map(objectIdentifier)));
}

export function subjectKeyIdentifier(identifier: Uint8Array): Buffer {
  return extension(subjectKeyIdentifierType, element(Tag.octetString, identifier));
}

export function authorityKeyIdentifier(identifier: Uint8Array): Buffer {
  return extension('2.5.29.35', sequence(element(Tag.implicit, identifier)));
}

const nameTags = { email: 1, dns: 2, url: 6, ip: 7 } as const;

export interface AlternativeName {
  readonly type: keyof typeof nameTags;
  readonly value: string;
}

export function subjectAlternativeName(names: readonly AlternativeName[]): Buffer {
  const encoded = names.map(({ type, value }) =>
    element(Tag.implicit + nameTags[type], type === 'ip' ? addressBytes(value) : Buffer.from(value, 'latin1')),
  );
  return extension('2.5.29.17', sequence(...encoded));
}

function extension(type: string, value: Buffer, isCritical = false): Buffer {
  return sequence(objectIdentifier(type), ...(isCritical ? [isTrue] : []), element(Tag.octetString, value));
}

/** RFC 5280, 4.1.2.5: two digits for the years from 1950 to 2049. */
function time(at: Milliseconds): Buffer {
  const digits = formatTime(at).replace(/[-:T]/g, '');
  const year = Number(digits.slice(0, 4));
  return year >= 1950 && year < 2050
    ? element(Tag.utcTime, Buffer.from(digits.slice(2)))
    : element(Tag.generalizedTime, Buffer.from(digits));
}

function addressBytes(address: string): Buffer {
  if (/^\d+(\.\d+){3}$/.test(address)) return Buffer.from(address.split('.').map(Number));
  // A URL has the shortest form of an IPv6 address: hexadecimal throughout, with at most one `::`.
  const shortest = new URL(`http://[${address.replace(/%.*/, '')}]`).hostname.slice(1, -1);
  const [head = '', tail = ''] = shortest.split('::').map((half) =>
    half
      .split(':')
      .map((group) => group.padStart(4, '0'))
      .join(''),
  );
  return Buffer.from(head.padEnd(32 - tail.length, '0') + tail, 'hex');
}
