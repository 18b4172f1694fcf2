import { createHash, type X509Certificate } from 'node:crypto';
import { isIp } from '@orrery/api/objects';
import type { CertificateOrder, KeyKind } from '@orrery/certificates';
import { type Milliseconds, parseDuration } from '@orrery/runtime';
import { usageTerms } from '../certificate-signing/certificate-terms.ts';
import { type CertificateSpec, certManagerGroup } from './cert-manager-kinds.ts';
import { commonNameType, subjectOf } from './certificate-subject.ts';

const durationMin: Milliseconds = 3_600_000;
const renewBeforeMin: Milliseconds = 300_000;

/** The last two concern only CertificateRequests, so they change nothing in the Secret. */
const honoured = new Set(
  `secretName secretTemplate issuerRef commonName subject literalSubject dnsNames ipAddresses uris emailAddresses isCA usages duration renewBefore
  renewBeforePercentage privateKey revisionHistoryLimit encodeUsagesInRequest`.split(/\s+/),
);

export function ignoredFields(spec: CertificateSpec): string[] {
  return Object.keys(spec).flatMap((field) => (honoured.has(field) ? [] : `spec.${field}`));
}

/** Why cert-manager's webhook, which is a stub here, would have rejected it. */
export function specProblem(spec: CertificateSpec): string | undefined {
  const { dnsNames = [], ipAddresses = [], uris = [], emailAddresses = [], secretName = '' } = spec;
  if (!/^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/.test(secretName)) return 'spec.secretName must be a DNS subdomain';
  if (spec.literalSubject && (spec.commonName || spec.subject))
    return 'spec.literalSubject cannot be combined with spec.commonName or spec.subject';
  const attributes = subjectOf(spec);
  if (!attributes) return 'spec.literalSubject must be a distinguished name, such as CN=admin,O=shop';
  const commonName = attributes.find(({ type }) => type === commonNameType)?.value ?? '';
  if (![commonName, ...dnsNames, ...ipAddresses, ...uris, ...emailAddresses].some(Boolean))
    return 'one of commonName, dnsNames, ipAddresses, uris and emailAddresses must be set';
  if (Buffer.byteLength(commonName) > 64) return 'spec.commonName may not be longer than 64 bytes';
  if (!ipAddresses.every(isIp)) return 'spec.ipAddresses has an invalid IP address';
  return keyProblem(keyKind(spec)) ?? durationProblem(spec);
}

function keyProblem(kind: KeyKind): string | undefined {
  if (kind.algorithm === 'RSA' && (kind.size < 2048 || kind.size > 8192))
    return 'spec.privateKey.size must be between 2048 and 8192 for RSA';
  if (kind.algorithm === 'ECDSA' && ![256, 384, 521].includes(kind.size))
    return 'spec.privateKey.size must be 256, 384 or 521 for ECDSA';
  return undefined;
}

function durationProblem(spec: CertificateSpec): string | undefined {
  const duration = durationOf(spec);
  if (duration < durationMin) return 'spec.duration must be at least 1h, in h, m or s';
  if (spec.renewBefore !== undefined && spec.renewBeforePercentage !== undefined)
    return 'spec.renewBefore and spec.renewBeforePercentage are mutually exclusive';
  const lead = renewalLead(spec, duration);
  return lead < renewBeforeMin || lead >= duration
    ? 'spec.renewBefore must be at least 5m, and less than the duration'
    : undefined;
}

export function keyKind({ privateKey: { algorithm, size } = {} }: CertificateSpec): KeyKind {
  if (algorithm === 'Ed25519') return { algorithm };
  return algorithm === 'ECDSA' ? { algorithm, size: size || 256 } : { algorithm: 'RSA', size: size || 2048 };
}

export function issuerOf({ issuerRef: { name = '', kind, group } = {} }: CertificateSpec) {
  return { name, kind: kind || 'Issuer', group: group || certManagerGroup };
}

export function orderOf(spec: CertificateSpec, now: Milliseconds): CertificateOrder {
  const { dnsNames = [], ipAddresses = [], uris = [], emailAddresses = [], isCA: isCa = false } = spec;
  const usages = spec.usages?.length ? spec.usages : ['digital signature', 'key encipherment'];
  return {
    subject: subjectOf(spec) ?? [],
    dnsNames,
    ipAddresses,
    uris,
    emailAddresses,
    isCa,
    ...usageTerms(isCa ? [...usages, 'cert sign'] : usages),
    notBefore: now,
    notAfter: now + durationOf(spec),
  };
}

/** Differs between two specs where the change needs a new certificate. */
export function specHash(spec: CertificateSpec): string {
  const content = [orderOf(spec, 0), keyKind(spec), spec.privateKey?.encoding || 'PKCS1', issuerOf(spec)];
  return createHash('sha256').update(JSON.stringify(content)).digest('hex').slice(0, 16);
}

export function renewalTime(spec: CertificateSpec, { validFromDate, validToDate }: X509Certificate): Milliseconds {
  return validToDate.getTime() - renewalLead(spec, validToDate.getTime() - validFromDate.getTime());
}

function renewalLead(
  { renewBefore, renewBeforePercentage: percent }: CertificateSpec,
  duration: Milliseconds,
): Milliseconds {
  if (renewBefore !== undefined) return parseDuration(renewBefore) ?? 0;
  return percent === undefined ? duration / 3 : (duration * percent) / 100;
}

function durationOf({ duration = '2160h' }: CertificateSpec): Milliseconds {
  return parseDuration(duration) ?? 0;
}
