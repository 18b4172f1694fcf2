import { constants, createPublicKey, type KeyObject, verify } from 'node:crypto';
import { orElse } from '@orrery/runtime';
import { type FieldError, invalidField, invalidValue, tooLong } from '../../errors/field-error.ts';
import type { PodCertificateRequest } from '../../generated/kinds.ts';
import { isSigned, parseSigningRequest } from './signing-request.ts';

type Spec = PodCertificateRequest['spec'];

const keyFields = ['stubPKCS10Request', 'pkixPublicKey', 'proofOfPossession'] as const;
const fieldBytesMax = 10 * 1024;
const curves = ['prime256v1', 'secp384r1', 'secp521r1'];

/** The request names a key of a supported type, and proves its possession. */
export function validateRequestedKey(spec: Spec): FieldError[] {
  const long = keyFields.find((name) => bytesOf(spec[name]).length > fieldBytesMax);
  if (long !== undefined) return [tooLong(`spec.${long}`, fieldBytesMax)];
  const { stubPKCS10Request: stub, pkixPublicKey: key, proofOfPossession: proof } = spec;
  if (stub && !key && !proof) return validateStub(spec);
  if (!stub && key && proof) return validateBetaKey(spec);
  return [invalidField('spec', 'exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set')];
}

/** `undefined` where it is malformed. */
export function requestedKey({ stubPKCS10Request: stub, pkixPublicKey }: Spec): KeyObject | undefined {
  const key = stub ? parseSigningRequest(bytesOf(stub))?.publicKey : bytesOf(pkixPublicKey);
  return orElse(() => key && createPublicKey({ key, format: 'der', type: 'spki' }), undefined);
}

function validateStub(spec: Spec): FieldError[] {
  const field = 'spec.stubPKCS10Request';
  const request = parseSigningRequest(bytesOf(spec.stubPKCS10Request));
  const key = requestedKey(spec);
  if (!request || !key) return [invalidField(field, 'must be a valid PKCS#10 CSR')];
  const findings = validateKeyType(key, field);
  return findings.length > 0 || isSigned(request) ? findings : [invalidField(field, 'invalid signature')];
}

function validateBetaKey(spec: Spec): FieldError[] {
  const field = 'spec.pkixPublicKey';
  const key = requestedKey(spec);
  if (!key) return [invalidValue(field, spec.pkixPublicKey, 'must be a valid PKIX-serialized public key')];
  const findings = validateKeyType(key, field);
  if (findings.length > 0) return findings;
  const hash = key.asymmetricKeyType === 'ed25519' ? null : 'sha256';
  const verifier = key.asymmetricKeyType === 'rsa' ? { key, padding: constants.RSA_PKCS1_PSS_PADDING } : key;
  if (verify(hash, Buffer.from(spec.podUID), verifier, bytesOf(spec.proofOfPossession))) return [];
  return [invalidField('spec.proofOfPossession', 'could not verify proof-of-possession signature')];
}

function validateKeyType(key: KeyObject, field: string): FieldError[] {
  const { namedCurve = '', modulusLength } = key.asymmetricKeyDetails ?? {};
  switch (key.asymmetricKeyType) {
    case 'ed25519':
      return [];
    case 'ec':
      if (curves.includes(namedCurve)) return [];
      return [invalidValue(field, `curve ${namedCurve}`, 'elliptic public keys must use curve P256, P384, or P521')];
    case 'rsa':
      if (modulusLength === 3072 || modulusLength === 4096) return [];
      return [invalidValue(field, `${modulusLength}-bit modulus`, 'RSA keys must have modulus size 3072 or 4096')];
    default:
      return [invalidField(field, 'unknown public key type; supported types are Ed25519, ECDSA, and RSA')];
  }
}

function bytesOf(base64: string | undefined): Buffer {
  return Buffer.from(base64 ?? '', 'base64');
}
