import type { ApiObject, Status } from '@orrery/api';
import type { UserInfo } from '../../authentication/user-info.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { namespaceOf } from '../matching/request-matcher.ts';
import type { DecodedReview } from './review-decoding.ts';
import type { Invocation } from './webhook.ts';

export type ReviewVersion = 'v1' | 'v1beta1';

const reviewGroup = 'admission.k8s.io';

/** The first version that webhook and server both speak; `undefined`: there is none. */
export function reviewVersionOf(accepted: readonly string[]): ReviewVersion | undefined {
  return accepted.find((version): version is ReviewVersion => version === 'v1' || version === 'v1beta1');
}

/** The object and the old object of a request in the version that a webhook has asked for. */
export interface ReviewedObjects {
  readonly object: ApiObject | undefined;
  readonly old: ApiObject | undefined;
}

/** The `AdmissionReview` that is sent. */
export function admissionReview(
  version: ReviewVersion,
  uid: string,
  { attributes, requestKind, kind, row }: Invocation,
  { object, old }: ReviewedObjects,
): object {
  const { requested, subresource, operation, user, dryRun, options } = attributes;
  const namespace = namespaceOf(attributes);
  return {
    kind: 'AdmissionReview',
    apiVersion: `${reviewGroup}/${version}`,
    request: {
      uid,
      kind,
      resource: { group: row.group, version: row.version, resource: row.resource },
      ...(subresource !== '' && { subResource: subresource }),
      requestKind,
      requestResource: { group: requested.group, version: requested.version, resource: requested.resource },
      ...(subresource !== '' && { requestSubResource: subresource }),
      ...nameFields(attributes),
      ...(namespace !== '' && { namespace }),
      operation,
      userInfo: userFields(user),
      object: object ?? null,
      oldObject: old ?? null,
      dryRun,
      options: operation === 'CONNECT' ? null : options,
    },
  };
}

/** Once it is generated, the name is told. */
function nameFields({ name, object, operation }: AdmissionAttributes): { name?: string } {
  const known = name !== '' || operation === 'CONNECT' ? name : (object?.metadata?.name ?? '');
  return known === '' ? {} : { name: known };
}

function userFields({ name, uid, groups, extra }: UserInfo): object {
  return {
    username: name,
    ...(uid !== undefined && uid !== '' && { uid }),
    ...(groups.length > 0 && { groups }),
    ...(extra !== undefined && Object.keys(extra).length > 0 && { extra }),
  };
}

/** What a webhook has answered, checked. */
export interface AdmissionAnswer {
  readonly allowed: boolean;
  /** Why it is not allowed, as far as the webhook says. */
  readonly result: Partial<Status> | undefined;
  /** RFC 6902, decoded from base64 and not yet looked at; `undefined`: none. */
  readonly patch: string | undefined;
  readonly patchType: string;
  readonly warnings: readonly string[];
  readonly auditAnnotations: Readonly<Record<string, string>>;
}

/** An answer that is no answer. The message is upstream's. */
export class InvalidAnswerError extends Error {
  override readonly name = 'InvalidAnswerError';
}

/** Reads the review that a webhook has sent back. Throws `InvalidAnswerError`. */
export function readAnswer(
  review: DecodedReview,
  version: ReviewVersion,
  uid: string,
  mutating: boolean,
): AdmissionAnswer {
  const { response } = review;
  if (response === undefined) throw new InvalidAnswerError('webhook response was absent');
  const { allowed = false, status, patch, patchType, warnings = [], auditAnnotations = {} } = response;
  if (version === 'v1') {
    checkIdentity(review, uid);
    checkPatch(patch, patchType, mutating);
  }
  return {
    allowed,
    result: status,
    patch: mutating && patch !== undefined ? Buffer.from(patch, 'base64').toString('utf8') : undefined,
    patchType: (version === 'v1' && patchType) || 'JSONPatch',
    warnings,
    auditAnnotations,
  };
}

function checkIdentity(review: DecodedReview, uid: string): void {
  const got = review.response?.uid ?? '';
  if (got !== uid) {
    throw new InvalidAnswerError(`expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(got)}`);
  }
  const { apiVersion = '', kind = '' } = review;
  if (apiVersion === `${reviewGroup}/v1` && kind === 'AdmissionReview') return;
  const expected = `${reviewGroup}/v1, Kind=AdmissionReview`;
  const said = apiVersion || '/';
  throw new InvalidAnswerError(`expected webhook response of ${expected}, got ${said}, Kind=${kind}`);
}

function checkPatch(patch: string | undefined, patchType: string | undefined, mutating: boolean): void {
  if (!mutating) {
    if (patch !== undefined) throw new InvalidAnswerError('validating webhook may not return response.patch');
    if (patchType !== undefined) throw new InvalidAnswerError('validating webhook may not return response.patchType');
    return;
  }
  if (patch !== undefined && patchType === undefined) {
    throw new InvalidAnswerError('webhook returned response.patch but not response.patchType');
  }
  if (patch === undefined && patchType !== undefined) {
    throw new InvalidAnswerError('webhook returned response.patchType but not response.patch');
  }
  if (patchType === '') throw new InvalidAnswerError('webhook returned invalid response.patchType of ""');
}
