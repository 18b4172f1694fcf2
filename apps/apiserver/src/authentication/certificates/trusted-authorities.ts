import { X509Certificate } from 'node:crypto';
import { type Clock, formatTime, type Milliseconds } from '@orrery/runtime';
import { certificatesOf } from './certificate-bundle.ts';
import type { PresentedCertificate } from './presented-certificate.ts';

/** The client's own certificate, or why it does not hold. */
export type CertificateVerdict =
  { readonly certificate: X509Certificate } | { readonly certificate?: undefined; readonly problem: string };

interface TrustedPath {
  /** From the client's certificate to one that is trusted. */
  readonly certificates: readonly X509Certificate[];
  readonly notBefore: Milliseconds;
  readonly notAfter: Milliseconds;
}

const unknownAuthority = 'x509: certificate signed by unknown authority';
const outOfTime = 'x509: certificate has expired or is not yet valid';
/** Codes of OpenSSL for what time alone has changed, or will. */
const timeProblems: ReadonlySet<string> = new Set(['CERT_HAS_EXPIRED', 'CERT_NOT_YET_VALID']);
/** Certificates that a client may send: a longer path is none. */
const pathLengthMax = 10;

/**
 * The authorities whose certificates count for one purpose. TLS has checked signatures and constraints when a connection was opened, against all authorities
 * of the server; here it is decided for which of them the certificate holds, and each time anew whether it still does.
 */
export class TrustedAuthorities {
  private authorities: readonly X509Certificate[];
  private paths = new WeakMap<PresentedCertificate, TrustedPath | undefined>();

  /** `clock`: that of TLS. Throws `CertificateBundleError`. */
  constructor(
    pem: string,
    private readonly clock: Clock,
  ) {
    this.authorities = certificatesOf(pem);
  }

  /** From now on only `pem` counts, also for connections that are open. Throws `CertificateBundleError` and changes nothing then. */
  replace(pem: string): void {
    this.authorities = certificatesOf(pem);
    this.paths = new WeakMap();
  }

  verify(presented: PresentedCertificate): CertificateVerdict {
    if (presented.problem !== undefined && !timeProblems.has(presented.problem)) return { problem: unknownAuthority };
    const path = this.paths.getOrInsertComputed(presented, () => this.pathOf(presented));
    const [certificate] = path?.certificates ?? [];
    if (path === undefined || certificate === undefined) return { problem: unknownAuthority };
    const now = this.clock.now();
    const current = `current time ${formatTime(now)}`;
    if (now < path.notBefore) return { problem: `${outOfTime}: ${current} is before ${formatTime(path.notBefore)}` };
    if (now > path.notAfter) return { problem: `${outOfTime}: ${current} is after ${formatTime(path.notAfter)}` };
    // The clock of this process may be behind that of TLS.
    return presented.problem === undefined ? { certificate } : { problem: outOfTime };
  }

  private pathOf(presented: PresentedCertificate): TrustedPath | undefined {
    const certificates = this.find(presented.chain.slice(0, pathLengthMax).map((der) => new X509Certificate(der)));
    if (certificates === undefined) return undefined;
    return {
      certificates,
      notBefore: Math.max(...certificates.map(({ validFromDate }) => validFromDate.getTime())),
      notAfter: Math.min(...certificates.map(({ validToDate }) => validToDate.getTime())),
    };
  }

  /** Any certificate of the bundle is trusted, be it a root or not, as upstream has it. */
  private find([own, ...others]: readonly X509Certificate[]): X509Certificate[] | undefined {
    const path: X509Certificate[] = [];
    for (
      let last = own;
      last !== undefined;
      last = others.find((other) => !path.includes(other) && issued(other, last))
    ) {
      path.push(last);
      const { fingerprint256 } = last;
      if (this.authorities.some((authority) => authority.fingerprint256 === fingerprint256)) return path;
      const issuer = this.authorities.find((authority) => issued(authority, last));
      if (issuer !== undefined) return [...path, issuer];
    }
    return undefined;
  }
}

function issued(issuer: X509Certificate, certificate: X509Certificate | undefined): boolean {
  return (
    certificate !== undefined && issuer.ca && certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey)
  );
}
