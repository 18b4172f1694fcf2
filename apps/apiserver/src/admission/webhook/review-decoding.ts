import { checkShape, isRecord, jsonKind, jsonSyntaxFault, type Status, TypeSchemas } from '@orrery/api';
import { claimedType, unregisteredKind } from '../../type-meta/type-meta.ts';

/** A webhook's `AdmissionReview`, without unknown fields and zero values. */
export interface DecodedReview {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly response?: {
    readonly uid?: string;
    readonly allowed?: boolean;
    readonly status?: Partial<Status>;
    /** Base64. */
    readonly patch?: string;
    readonly patchType?: string;
    readonly auditAnnotations?: Readonly<Record<string, string>>;
    readonly warnings?: readonly string[];
  };
}

const [string, int32, uid] = ['string', 'integer:int32', 'string as types.UID'];

const reviewTypes = (version: string) => ({
  [`${version}.AdmissionReview`]: {
    apiVersion: string,
    kind: string,
    request: `*${version}.AdmissionRequest`,
    response: `*${version}.AdmissionResponse`,
  },
  [`${version}.AdmissionRequest`]: {},
  [`${version}.AdmissionResponse`]: {
    uid,
    allowed: 'boolean',
    status: '*v1.Status',
    patch: 'string:byte',
    patchType: `*string as ${version}.PatchType`,
    auditAnnotations: 'map<string>',
    warnings: '[]string',
  },
});

const schemas = TypeSchemas.of({
  ...reviewTypes('v1'),
  ...reviewTypes('v1beta1'),
  'v1.Status': {
    metadata: 'v1.ListMeta',
    status: string,
    message: string,
    reason: 'string as v1.StatusReason',
    details: '*v1.StatusDetails',
    code: int32,
  },
  'v1.ListMeta': { resourceVersion: string, continue: string },
  'v1.StatusDetails': {
    name: string,
    group: string,
    kind: string,
    uid,
    causes: '[]v1.StatusCause',
    retryAfterSeconds: int32,
  },
  'v1.StatusCause': { reason: 'string as v1.CauseType', message: string, field: string },
});

const knownKinds = new Map([
  ['admission.k8s.io/v1 AdmissionReview', 'v1.AdmissionReview'],
  ['admission.k8s.io/v1beta1 AdmissionReview', 'v1beta1.AdmissionReview'],
  ['v1 Status', 'v1.Status'],
]);

/** Throws upstream's error for a review of another version, or with a field of the wrong type. */
export function decodeReview(review: Readonly<Record<string, unknown>>, version: string): DecodedReview {
  const { apiVersion, kind } = claimedType(review, {
    apiVersion: `admission.k8s.io/${version}`,
    kind: 'AdmissionReview',
  });
  const claimed = knownKinds.get(`${apiVersion} ${kind}`);
  const wanted = `${version}.AdmissionReview`;
  if (claimed === undefined) throw new Error(unregisteredKind(apiVersion, kind, 'pkg/util/webhook/client.go:71'));
  const { pruned, typeErrors } = checkShape(claimed, review, '', schemas);
  if (typeErrors.length > 0) throw new Error(typeErrors[0]);
  if (claimed !== wanted) throw new Error(`converting (${claimed}) to (${wanted}): unknown conversion`);
  return pruned as DecodedReview;
}

/** The operations of a patch; `null` is how Go writes none. Throws upstream's error. */
export function decodePatch(patch: string): readonly unknown[] {
  let operations: unknown;
  try {
    operations = JSON.parse(patch) ?? [];
  } catch (cause) {
    throw new Error(jsonSyntaxFault(patch), { cause });
  }
  const wrongType = (value: unknown, type: string) =>
    new Error(`json: cannot unmarshal ${jsonKind(value)} into Go value of type jsonpatch.${type}`);
  if (!Array.isArray(operations)) throw wrongType(operations, 'Patch');
  for (const operation of operations)
    if (operation !== null && !isRecord(operation)) throw wrongType(operation, 'Operation');
  return operations;
}
