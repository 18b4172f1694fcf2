import {
  type FieldError,
  invalidField,
  invalidTexts,
  invalidValue,
  notSupported,
  required,
  tooLong,
} from '../../errors/field-error.ts';
import type { Condition, PodCertificateRequest } from '../../generated/kinds.ts';
import { deepEqual } from '../../object/deep-equal.ts';
import { isEnabled } from '../../release/current-release.ts';
import { dnsSubdomainErrors } from '../../selectors/label-format.ts';
import { validateConditions } from '../condition/condition-validation.ts';
import { validateSignerName } from '../domain-name/domain-name-validation.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateAnnotations, validateImmutable } from '../object-meta/object-meta-validation.ts';
import { keepMetadata } from '../object-meta/status-metadata.ts';
import { validateIssuedCertificate } from './issued-certificate-validation.ts';
import { validateRequestedKey } from './pod-certificate-key.ts';

const hourSeconds = 3_600;
const daySeconds = 24 * hourSeconds;
const expirationSecondsMax = 91 * daySeconds;
const uidLengthMax = 128;
/** States that a request ends in, one of them at most. */
const outcomes = ['Issued', 'Denied', 'Failed'];
const oneOutcomeText = 'There may be at most one condition with type "Issued", "Denied", or "Failed"';

/** A kubelet asks for a certificate for a pod. Everything but the status is written once. */
export const podCertificateRequestRules: KindRules<PodCertificateRequest> = {
  countsGenerations: 'certificateObjectsCountGenerations',
  prepareForUpdate: ({ spec }, { spec: { pkixPublicKey, proofOfPossession } }) => {
    // A v1 client cannot send back what v1beta1 wrote.
    if (isStable() && pkixPublicKey && !spec.pkixPublicKey) Object.assign(spec, { pkixPublicKey, proofOfPossession });
  },
  prepareForStatusUpdate: (request, old) => {
    if (isStable()) keepMetadata(request, old);
  },
  validate: ({ spec }, old) => (old ? [] : validateSpec(spec)),
  validateUpdate: ({ spec }, old) => validateImmutable(spec, old.spec, 'spec'),
  validateStatusUpdate: (request, old) => {
    const { status } = request;
    const findings = validateOutcomes(status.conditions ?? []);
    if (findings.length > 0) return findings;
    const ended = (old.status.conditions ?? []).some(({ type }) => outcomes.includes(type));
    if (ended && !deepEqual(status, old.status)) {
      const text = 'immutable after PodCertificateRequest is issued, denied, or failed';
      return [invalidValue('status', status, text)];
    }
    const refused = (status.conditions ?? []).some(({ type }) => type === 'Denied' || type === 'Failed');
    if (!refused && !ended && isStable()) return validateIssuance(request, old);
    const { conditions: _, ...rest } = status;
    if (!refused || ended || Object.keys(rest).length === 0) return [];
    const text = 'non-condition status fields must be empty when denying or failing the PodCertificateRequest';
    return [invalidValue('status', status, text)];
  },
};

function isStable(): boolean {
  return isEnabled('podCertificateRequestsAreStable');
}

function validateIssuance(request: PodCertificateRequest, old: PodCertificateRequest): FieldError[] {
  if (request.status.conditions?.length) return validateIssuedCertificate(request);
  if (deepEqual(request.status, old.status)) return [];
  return [invalidField('status', 'status is immutable unless transitioning to "Issued", "Denied", or "Failed"')];
}

function validateSpec(spec: PodCertificateRequest['spec']): FieldError[] {
  return [
    ...validateSignerName(spec.signerName, 'spec.signerName'),
    ...validateSubject(spec.podName, spec.podUID, 'pod'),
    ...validateSubject(spec.serviceAccountName, spec.serviceAccountUID, 'serviceAccount'),
    ...validateSubject(spec.nodeName, spec.nodeUID, 'node'),
    ...validateExpiration(spec),
    ...(isStable() ? [...validateUserAnnotations(spec.unverifiedUserAnnotations), ...validateRequestedKey(spec)] : []),
  ];
}

function validateUserAnnotations(annotations: Readonly<Record<string, string>> = {}): FieldError[] {
  const field = 'spec.unverifiedUserAnnotations';
  const bare = Object.keys(annotations).filter((key) => !key.includes('/'));
  return [
    ...validateAnnotations(annotations, field),
    ...bare.map((key) => invalidValue(field, key, 'must be a domain-prefixed key (such as "acme.io/foo")')),
  ];
}

function validateSubject(name = '', uid = '', subject: string): FieldError[] {
  return [
    ...invalidTexts(`spec.${subject}Name`, name, dnsSubdomainErrors(name)),
    ...(uid === '' ? [invalidValue(`spec.${subject}UID`, uid, 'must not be empty')] : []),
    ...(uid.length > uidLengthMax ? [tooLong(`spec.${subject}UID`, uidLengthMax)] : []),
  ];
}

/** Kubernetes' own signers give certificates for a day at most. */
function validateExpiration({
  signerName = '',
  maxExpirationSeconds: seconds,
}: PodCertificateRequest['spec']): FieldError[] {
  const field = 'spec.maxExpirationSeconds';
  if (seconds === undefined) return [required(field, 'must be set')];
  const domain = signerName.split('/')[0] ?? '';
  const max = domain === 'kubernetes.io' || domain.endsWith('.kubernetes.io') ? daySeconds : expirationSecondsMax;
  if (seconds >= hourSeconds && seconds <= max) return [];
  return [invalidValue(field, seconds, `must be in the range [${hourSeconds}, ${max}]`)];
}

function validateOutcomes(conditions: readonly Condition[]): FieldError[] {
  const first = conditions.findIndex(({ type }) => outcomes.includes(type));
  return [
    ...conditions.flatMap(({ type, status }, i) => {
      const at = `status.conditions.[${i}]`;
      if (!outcomes.includes(type)) return [notSupported(`${at}.type`, type, outcomes)];
      return [
        ...(i > first ? [invalidValue(`${at}.type`, type, oneOutcomeText)] : []),
        ...(status === 'True' ? [] : [notSupported(`${at}.status`, status, ['True'])]),
      ];
    }),
    ...validateConditions(conditions, 'status.conditions'),
  ];
}
