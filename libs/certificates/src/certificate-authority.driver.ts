import {
  createHash,
  createPrivateKey,
  generateKeyPairSync,
  KeyObject,
  randomBytes,
  sign,
  webcrypto,
  X509Certificate,
} from 'node:crypto';
import { isIPv4, isIPv6 } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { type Clock, type Milliseconds, SystemClock } from '@orrery/runtime';
import {
  type AlternativeName,
  authorityKeyIdentifier,
  basicConstraints,
  type CertificateSigner,
  distinguishedName,
  extendedKeyUsage,
  type IssuerFields,
  issuerFields,
  keyBits,
  keyUsage,
  signedCertificate,
  subjectAlternativeName,
  subjectKeyIdentifier,
} from './certificate-der.ts';
import { authorityLifetime, isLeafDue, leafLifetime } from './certificate-life.ts';
import { alternativeNames, type CertificateTerms } from './certificate-parts.ts';
import type { KeyPair } from './key-pair.ts';
import { commonNameType, organizationType, type SigningRequest } from './signing-request.ts';
import { x509Library } from './x509-library.ts';

/** Who a certificate is for. In Kubernetes the common name is the user and the organizations are its groups. */
export interface Subject {
  readonly commonName: string;
  readonly organizations?: readonly string[];
  /** DNS names and IP addresses of a server; a certificate without any is a client's. */
  readonly names?: readonly string[];
  /** A server that is also the client of others of its kind. */
  readonly isPeer?: boolean;
}

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const serverAuthentication = '1.3.6.1.5.5.7.3.1';
const clientAuthentication = '1.3.6.1.5.5.7.3.2';
const day: Milliseconds = 86_400_000;

/** What an authority signs with. */
interface Issuer extends IssuerFields {
  readonly notBefore: Milliseconds;
  readonly signer: CertificateSigner;
}

/** Whom a certificate is for. The buffers are DER. */
interface Holder {
  readonly subject: Buffer;
  readonly names: readonly AlternativeName[];
  readonly publicKey: Buffer;
}

/** Issues the certificates of one cluster: ECDSA P-256. */
export class CertificateAuthority {
  /** Read with the first signature: at most starts of a cluster nothing is to be signed. */
  private issuer: Issuer | undefined;

  private constructor(
    readonly keyPair: KeyPair,
    private readonly clock: Clock,
  ) {}

  /** A new self-signed authority. */
  static async create(commonName: string, clock: Clock = new SystemClock()): Promise<CertificateAuthority> {
    const { privateKey, publicKey } = newKeys();
    // From yesterday, so that a machine whose clock is a little behind accepts it too.
    const own = {
      subject: nameOf({ commonName }),
      publicKey,
      notBefore: clock.now() - day,
      signer: signerOf(privateKey),
    };
    return new CertificateAuthority({ certificate: selfSigned(own, clock), key: pemOf(privateKey) }, clock);
  }

  /** The authority that `keyPair` of an earlier one holds. */
  static load(keyPair: KeyPair, clock: Clock = new SystemClock()): CertificateAuthority {
    return new CertificateAuthority(keyPair, clock);
  }

  /** The same authority for another ten years: with its key, so that old and new certificates hold for holders of either. */
  async renewed(): Promise<CertificateAuthority> {
    return new CertificateAuthority(
      { certificate: selfSigned(this.signing(), this.clock), key: this.keyPair.key },
      this.clock,
    );
  }

  /** `existing`, or a new one where there is none, where it is due, or where it is for another user, other groups, or not for all names. */
  async ensure(existing: KeyPair | undefined, subject: Subject): Promise<KeyPair> {
    if (existing === undefined || isLeafDue(existing, this.clock.now())) return this.issue(subject);
    return holdsFor(existing, subject) ? existing : this.issue(subject);
  }

  /** A certificate with a new key. */
  async issue(subject: Subject): Promise<KeyPair> {
    const { privateKey, publicKey } = newKeys();
    const names = (subject.names ?? []).map(alternativeName);
    const certificate = this.certify(
      { subject: nameOf(subject), names, publicKey },
      {
        // As kubeadm has it, so that clocks need not agree.
        notBefore: this.signing().notBefore,
        notAfter: this.clock.now() + leafLifetime,
        keyUsages: ['digitalSignature', 'keyEncipherment'],
        extendedKeyUsages: [
          ...(names.length > 0 ? [serverAuthentication] : []),
          ...(names.length === 0 || subject.isPeer ? [clientAuthentication] : []),
        ],
      },
    );
    return { certificate, key: pemOf(privateKey) };
  }

  /** A certificate, PEM, for the key, the subject and the names in a request. Whether they are the asker's is for the caller to know. */
  async sign(request: SigningRequest, terms: CertificateTerms): Promise<string> {
    const subject = distinguishedName(request.subject);
    return this.certify(
      { subject, names: alternativeNames(request), publicKey: Buffer.from(request.publicKey) },
      terms,
    );
  }

  private certify({ subject, names, publicKey }: Holder, terms: CertificateTerms): string {
    const issuer = this.signing();
    const { notBefore, notAfter, keyUsages, extendedKeyUsages } = terms;
    const extensions = [
      basicConstraints(false),
      ...(keyUsages.length === 0 ? [] : [keyUsage(keyUsages)]),
      ...(extendedKeyUsages.length === 0 ? [] : [extendedKeyUsage(extendedKeyUsages)]),
      authorityKeyIdentifier(identifierOf(issuer)),
      ...(names.length === 0 ? [] : [subjectAlternativeName(names)]),
    ];
    return signedCertificate(
      { serialNumber: serialNumber(), issuer: issuer.subject, subject, notBefore, notAfter, publicKey, extensions },
      issuer.signer,
    );
  }

  private signing(): Issuer {
    this.issuer ??= issuerOf(this.keyPair);
    return this.issuer;
  }
}

function issuerOf({ certificate, key }: KeyPair): Issuer {
  const { raw, validFrom } = new X509Certificate(certificate);
  return { ...issuerFields(raw), notBefore: Date.parse(validFrom), signer: signerOf(createPrivateKey(key)) };
}

/** RSA keys are those of authorities that others have made, as kubeadm does. */
function signerOf(key: KeyObject): CertificateSigner {
  const type = key.asymmetricKeyType;
  if (type !== 'rsa' && type !== 'ec') throw new RangeError(`the key of a CA must be RSA or ECDSA, not ${type}`);
  return { isRsa: type === 'rsa', sign: (content) => sign('sha256', content, key) };
}

function selfSigned(own: Omit<Issuer, 'keyIdentifier'>, clock: Clock): string {
  const { subject, publicKey, notBefore, signer } = own;
  const notAfter = clock.now() + authorityLifetime;
  const extensions = [
    basicConstraints(true),
    keyUsage(['keyCertSign', 'digitalSignature']),
    subjectKeyIdentifier(identifierOf(own)),
  ];
  return signedCertificate(
    { serialNumber: serialNumber(), issuer: subject, subject, notBefore, notAfter, publicKey, extensions },
    signer,
  );
}

/** The CA's own name for its key comes first: others may have hashed it in another way, and clients compare the two. */
function identifierOf({ publicKey, keyIdentifier }: Pick<Issuer, 'publicKey'> & Partial<Issuer>): Buffer {
  return keyIdentifier ?? createHash('sha1').update(keyBits(publicKey)).digest();
}

/** Is a certificate that of the subject, and does it hold for all its names and addresses? */
export function holdsFor({ certificate }: KeyPair, subject: Subject): boolean {
  const { commonName, organizations = [], names = [], isPeer } = subject;
  const current = new X509Certificate(certificate);
  if (isPeer && !current.keyUsage?.includes(clientAuthentication)) return false;
  const { CN, O = [] } = current.toLegacyObject().subject;
  // A copy, because an array of another realm, where tests run, is never strictly equal.
  if (CN !== commonName || !isDeepStrictEqual([O].flat(), [...organizations])) return false;
  return names.every((name) => (isAddress(name) ? current.checkIP(name) : current.checkHost(name)) !== undefined);
}

/** A private key for signing service account tokens (ES256), PEM. */
export async function createSigningKey(): Promise<string> {
  return pemOf(newKeys().privateKey);
}

/** A new private key, PEM, and the request for its certificate as a CertificateSigningRequest holds it. */
export async function createSigningRequest(subject: Subject): Promise<{ key: string; request: string }> {
  const { Pkcs10CertificateRequestGenerator, SubjectAlternativeNameExtension } = await x509Library();
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const extensions = subject.names ? [new SubjectAlternativeNameExtension(subject.names.map(alternativeName))] : [];
  const { commonName, organizations = [] } = subject;
  const name = [...organizations.map((organization) => ({ O: [organization] })), { CN: [commonName] }];
  const asked = { name, keys, signingAlgorithm: algorithm, extensions };
  const request = await Pkcs10CertificateRequestGenerator.create(asked, webcrypto);
  return {
    key: pemOf(KeyObject.from(keys.privateKey)),
    request: Buffer.from(request.toString('pem')).toString('base64'),
  };
}

function nameOf({ commonName, organizations = [] }: Subject): Buffer {
  const groups = organizations.map((value) => ({ type: organizationType, value }));
  return distinguishedName([...groups, { type: commonNameType, value: commonName }], true);
}

function alternativeName(name: string): AlternativeName {
  return { type: isAddress(name) ? 'ip' : 'dns', value: name };
}

function serialNumber(): Buffer {
  const bytes = randomBytes(16);
  bytes[0] = (bytes.readUInt8() % 0x7f) + 1;
  return bytes;
}

/** `publicKey` is DER. */
function newKeys(): { privateKey: KeyObject; publicKey: Buffer } {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: algorithm.namedCurve });
  return { privateKey, publicKey: publicKey.export({ format: 'der', type: 'spki' }) };
}

function pemOf(privateKey: KeyObject): string {
  return privateKey.export({ format: 'pem', type: 'pkcs8' }).toString();
}

/** Not `isIP`: for a DNS name it compiles the pattern of IPv6 addresses, which takes milliseconds of each start. */
function isAddress(name: string): boolean {
  return name.includes(':') ? isIPv6(name) : isIPv4(name);
}
