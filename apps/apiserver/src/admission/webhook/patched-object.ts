import {
  type ApiObject,
  apiVersionOf,
  applyDefaults,
  applyJsonPatch,
  checkShape,
  deepEqual,
  type GroupVersion,
  goJson,
  goQuote,
  internal,
  PatchError,
  parseApiVersion,
  requestSizeMax,
  sizeExcess,
  TypeSchemas,
  unknownFailure,
} from '@orrery/api';
import type { ObjectVersions } from '../../custom-resources/object-versions.ts';
import { claimedType, typeMetaProblem, unregisteredKind } from '../../type-meta/type-meta.ts';
import { MutationError } from '../policy/mutation-error.ts';
import { carriesResource, type GroupVersionKind } from './admission-kind.ts';
import type { Invocation } from './webhook.ts';

/**
 * Applies a webhook's patch, which is for the version that the webhook was sent, to `object` in place. Was anything changed? Throws an `InternalError` where
 * the patch does not fit.
 */
export function patchObject(
  invocation: Invocation,
  object: ApiObject,
  operations: readonly unknown[],
  versions: Pick<ObjectVersions, 'convert'>,
): Promise<boolean> {
  return changeObject(invocation, object, versions, (before) => patched(before, operations));
}

const rewritten = new WeakSet<ApiObject>();

/** How a changed object is read: a webhook's unknown fields are dropped, a policy's JSON patch fails for them, and a merge is converted without JSON. */
export type Decoding = 'lenient' | 'strict' | 'unstructured';

/** Changes `object` in place; `change` gets it in the version that the invocation is about, and leaves it as it is. Was anything changed? */
export async function changeObject(
  invocation: Invocation,
  object: ApiObject,
  versions: Pick<ObjectVersions, 'convert'>,
  change: (before: ApiObject) => ApiObject,
  decoding: Decoding = 'lenient',
): Promise<boolean> {
  const { row, attributes } = invocation;
  const { info, subresource } = attributes;
  const ownKind = carriesResource(row, subresource);
  const before = ownKind ? await versions.convert(object, info, row) : object;
  const { after, changed } = completed(invocation, before, change(before), decoding);
  replaceFields(object, ownKind ? await versions.convert(after, row, info) : after);
  const isFirst = !rewritten.has(object);
  rewritten.add(object);
  // Upstream's first patch of a built-in kind cuts the nanoseconds off a new time in `managedFields`, which it counts as a change.
  return (
    changed ||
    (isFirst && !row.custom && !deepEqual(object.metadata?.managedFields, attributes.old?.metadata.managedFields))
  );
}

/** An object with its managed fields. Each of many webhooks and policies could double it. */
const admittedSizeMax = { values: 4 * requestSizeMax.values, bytes: 4 * requestSizeMax.bytes };

/** What a changed object becomes: what its kind does not know is dropped, and defaults are filled in again. */
function completed({ attributes, row, kind }: Invocation, before: ApiObject, result: ApiObject, decoding: Decoding) {
  const excess = sizeExcess(result, admittedSizeMax);
  if (excess !== undefined) throw internal(new Error(`the mutated object has ${excess}`));
  // A result shares what it leaves alone with the object, which is about to change.
  const after = structuredClone(decoded(result, kind, decoding, row.release?.types));
  const changed = !deepEqual(before, after);
  if (carriesResource(row, attributes.subresource)) {
    applyDefaults(row, after);
    row.custom?.pruneMetadata(after);
  }
  return { after, changed };
}

function patched(object: ApiObject, operations: readonly unknown[]): ApiObject {
  try {
    return applyJsonPatch(object, operations);
  } catch (error) {
    throw error instanceof PatchError ? internal(error) : error;
  }
}

let typeNames: ReadonlyMap<string, string> | undefined;

/** As upstream's types would hold it. Kinds without facts (custom resources) are taken as they are. */
function decoded(
  object: ApiObject,
  { group, version, kind }: GroupVersionKind,
  decoding: Decoding,
  types?: TypeSchemas,
): ApiObject {
  typeNames ??= TypeSchemas.builtIn().namesByKind();
  const typeName = typeNames.get(`${group}/${version}/${kind}`);
  const expected = { apiVersion: apiVersionOf({ group, version }), kind };
  const problem =
    typeMetaProblem(object ?? {}) ??
    (typeName === undefined ? customKindProblem : builtInKindProblem)(object ?? {}, expected);
  if (problem !== undefined) throw internal(new Error(problem));
  if (typeName === undefined) return inGroup(object, { group, version }, decoding);
  const isUnstructured = decoding === 'unstructured';
  const { pruned, typeErrors, unknownFields } = checkShape(typeName, object, '', types, { isUnstructured });
  if (typeErrors[0] !== undefined) {
    if (!isUnstructured) throw internal(new Error(typeErrors[0]));
    throw new MutationError(
      `unable to convert unstructured object to ${group}/${version}, Kind=${kind}: ${typeErrors[0]}`,
    );
  }
  if (decoding === 'strict' && unknownFields.length > 0)
    throw internal(
      new Error(`strict decoding error: ${unknownFields.map((path) => `unknown field ${goQuote(path)}`).join(', ')}`),
    );
  return { ...(pruned as ApiObject), ...expected };
}

type TypeMeta = ReturnType<typeof claimedType>;

function builtInKindProblem(object: ApiObject, expected: TypeMeta): string | undefined {
  const claimed = claimedType(object, expected);
  if (deepEqual(claimed, expected)) return undefined;
  return unregisteredKind(claimed.apiVersion, claimed.kind, 'pkg/api/legacyscheme/scheme.go:30');
}

function customKindProblem(object: ApiObject): string | undefined {
  return object.kind ? undefined : `Object 'Kind' is missing in '${goJson(object)}'`;
}

/** Throws for a custom resource that has left its group. */
function inGroup(object: ApiObject, wanted: GroupVersion, decoding: Decoding): ApiObject {
  const { group = '', version = '' } = parseApiVersion(object.apiVersion ?? '') ?? {};
  if (group === wanted.group) return object;
  const problem = `${group}/${version}, Kind=${object.kind} is unstructured and is not suitable for converting to "${apiVersionOf(wanted)}"`;
  throw decoding === 'lenient' ? unknownFailure(problem) : internal(new Error(`failed to convert object: ${problem}`));
}

function replaceFields(object: ApiObject, by: ApiObject): void {
  const fields = object as unknown as Record<string, unknown>;
  for (const name of Object.keys(fields)) delete fields[name];
  Object.assign(fields, by);
}
