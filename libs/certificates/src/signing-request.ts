import { x509Library } from './x509-library.ts';

/** What a certificate signing request (PKCS #10) asks for. */
export interface SigningRequest {
  /** `''` where there is none. */
  readonly commonName: string;
  readonly organizations: readonly string[];
  /** All that certificates keep of the subject, the common name and the organizations included. */
  readonly subject: readonly SubjectAttribute[];
  readonly dnsNames: readonly string[];
  readonly emailAddresses: readonly string[];
  readonly ipAddresses: readonly string[];
  readonly uris: readonly string[];
  /** Of whoever asks: SubjectPublicKeyInfo, DER. */
  readonly publicKey: ArrayBuffer;
}

export interface SubjectAttribute {
  /** Object identifier: `2.5.4.3` is the common name. */
  readonly type: string;
  readonly value: string;
}

export const commonNameType = '2.5.4.3';
const serialNumberType = '2.5.4.5';
export const organizationType = '2.5.4.10';
/**
 * Country, organization, unit, locality, province, street and postal code. As upstream's signer, ours leaves out all others: some say who a user is, such as
 * the attribute that authentication reads a user's `uid` from, and nobody who approves a request looks for them.
 */
const repeatedTypes = ['2.5.4.6', organizationType, '2.5.4.11', '2.5.4.7', '2.5.4.8', '2.5.4.9', '2.5.4.17'];
/** The last one counts. */
const singleTypes = [commonNameType, serialNumberType];

/** Reads `spec.request` of a CertificateSigningRequest: a PEM text in base64, as bytes come in JSON. Throws where it holds no PKCS #10 request. */
export async function readSigningRequest(base64 = ''): Promise<SigningRequest> {
  const pem = Buffer.from(base64, 'base64').toString('latin1');
  if (/-----BEGIN ([^-]*)-----/.exec(pem)?.[1] !== 'CERTIFICATE REQUEST') {
    throw new Error('PEM block type must be CERTIFICATE REQUEST');
  }
  const { Pkcs10CertificateRequest, SubjectAlternativeNameExtension } = await x509Library();
  const request = new Pkcs10CertificateRequest(pem);
  const valuesOf = (type: string): string[] => request.subjectName.getField(type);
  const names = request.extensions.flatMap((extension) =>
    extension instanceof SubjectAlternativeNameExtension ? extension.names.items : [],
  );
  const namesOf = (type: string): string[] => names.filter((name) => name.type === type).map(({ value }) => value);
  return {
    commonName: valuesOf(commonNameType).at(-1) ?? '',
    organizations: valuesOf(organizationType),
    subject: [
      ...repeatedTypes.flatMap((type) => valuesOf(type).map((value) => ({ type, value }))),
      ...singleTypes.flatMap((type) =>
        valuesOf(type)
          .slice(-1)
          .map((value) => ({ type, value })),
      ),
    ],
    dnsNames: namesOf('dns'),
    emailAddresses: namesOf('email'),
    ipAddresses: namesOf('ip'),
    uris: namesOf('url'),
    publicKey: request.publicKey.rawData,
  };
}
