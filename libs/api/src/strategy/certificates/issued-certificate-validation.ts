import type { X509Certificate } from 'node:crypto';
import { parseTime } from '@orrery/runtime';
import { type FieldError, invalidValue, required, tooLong } from '../../errors/field-error.ts';
import type { PodCertificateRequest } from '../../generated/kinds.ts';
import { parseCertificate } from './certificate-list.ts';
import { pemBlocks } from './pem.ts';
import { requestedKey } from './pod-certificate-key.ts';

const chainField = 'status.certificateChain';
const chainBytesMax = 100 * 1024;
const lifetimeMinMs = 3_600_000;
const refreshMarginMs = 600_000;

/** The status of an issued PodCertificateRequest holds a certificate for the requested key and lifetime, and repeats its dates. */
export function validateIssuedCertificate({ spec, status }: PodCertificateRequest): FieldError[] {
  const { certificateChain: chain = '' } = status;
  if (chain.length > chainBytesMax) return [tooLong(chainField, chainBytesMax)];
  const rejected = (detail: string) => [invalidValue(chainField, chain, detail)];
  const blocks = pemBlocks(chain);
  if (blocks.length === 0) return rejected('issued certificate chain must contain at least one certificate');
  if (blocks.some(({ type }) => type !== 'CERTIFICATE')) {
    return rejected('issued certificate chain must consist entirely of CERTIFICATE PEM blocks');
  }
  const [leaf, ...intermediates] = blocks.map(({ bytes }) => parseCertificate(bytes));
  if (leaf === undefined) return rejected('leaf certificate does not parse as valid X.509');
  if (intermediates.includes(undefined)) return rejected('intermediate certificate does not parse as valid X.509');
  if (!requestedKey(spec)?.equals(leaf.publicKey)) {
    return rejected('leaf certificate was not issued to the requested public key');
  }
  return [
    ...validateDnsNames(leaf),
    ...validateLifetime(leaf, spec.maxExpirationSeconds),
    ...validateDates(leaf, status),
  ];
}

function validateDnsNames({ subjectAltName = '' }: X509Certificate): FieldError[] {
  return [...subjectAltName.matchAll(/(?:^|, )DNS:([^,]*)/g)].flatMap(([, name = '']) =>
    [
      ...(name === '' ? ['leaf certificate should not contain empty DNSName'] : []),
      ...(name.includes('..') ? ["leaf certificate's DNSName should not contain '..'"] : []),
      ...(/^\.|\.$/.test(name) ? ["leaf certificate's DNSName should not start or end with '.'"] : []),
    ].map((detail) => invalidValue(chainField, name, detail)),
  );
}

function validateLifetime(leaf: X509Certificate, secondsMax = 0): FieldError[] {
  const lifetimeMs = leaf.validToDate.getTime() - leaf.validFromDate.getTime();
  if (lifetimeMs >= lifetimeMinMs && lifetimeMs <= secondsMax * 1_000) return [];
  const bound = lifetimeMs < lifetimeMinMs ? '>= 1 hour' : `<= spec.maxExpirationSeconds (${secondsMax})`;
  // Go shows a duration in nanoseconds.
  return [invalidValue(chainField, lifetimeMs * 1e6, `leaf certificate lifetime must be ${bound}`)];
}

function validateDates(leaf: X509Certificate, status: PodCertificateRequest['status']): FieldError[] {
  const [from, until] = [leaf.validFromDate.getTime(), leaf.validToDate.getTime()];
  const repeats = (name: 'notBefore' | 'notAfter', goName: string, wanted: number): FieldError[] => {
    const time = status[name];
    if (!time) return [required(`status.${name}`, 'must be present and consistent with the issued certificate')];
    if (parseTime(time) === wanted) return [];
    return [invalidValue(`status.${name}`, time, `must be set to the ${goName} time encoded in the leaf certificate`)];
  };
  return [
    ...repeats('notBefore', 'NotBefore', from),
    ...repeats('notAfter', 'NotAfter', until),
    ...validateRefresh(status.beginRefreshAt, from, until),
  ];
}

function validateRefresh(time: string | undefined, from: number, until: number): FieldError[] {
  const field = 'status.beginRefreshAt';
  if (!time) return [required(field, 'must be present and in the range [notbefore+10min, notafter-10min]')];
  const at = parseTime(time) ?? from;
  if (at < from + refreshMarginMs)
    return [invalidValue(field, time, 'must be at least 10 minutes after status.notBefore')];
  if (at <= until - refreshMarginMs) return [];
  return [invalidValue(field, time, 'must be at least 10 minutes before status.notAfter')];
}
