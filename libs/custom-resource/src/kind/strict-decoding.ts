import { type ApiObject, type CustomKind, copyJson, deepEqual, parseApiVersion } from '@orrery/api';

/** On a CRD whose own update has left stale objects behind. Those of earlier releases lack it, and stay readable. */
export const strictDecodingAnnotation = 'orrery.dev/strict-decoding';

/** The version that an object or a field manager names; `undefined` if the CRD no longer has it. */
export function versionNamedBy(
  kind: CustomKind,
  { apiVersion = '' }: { readonly apiVersion?: string },
): CustomKind | undefined {
  return kind.inVersion(parseApiVersion(apiVersion)?.version ?? '');
}

/** Earlier releases stored fields that only another version has, and that version still serves them. */
export function mayHaveForeignFields(kind: CustomKind, object: ApiObject): boolean {
  const hasOneVersion = object.metadata.managedFields?.every(({ apiVersion }) => apiVersion === object.apiVersion);
  return !kind.decodesStrictly && kind.conversion.strategy === 'None' && !hasOneVersion;
}

/** Whether strict decoding would fail on the stored object or its managers, or hide one of its fields. */
export function needsLeniency(kind: CustomKind, object: ApiObject): boolean {
  const own = versionNamedBy(kind, object);
  if (!own || object.metadata.managedFields?.some((entry) => !versionNamedBy(kind, entry))) return true;
  if (!mayHaveForeignFields(kind, object)) return false;
  const pruned = copyJson(object);
  own.prune(pruned);
  return !deepEqual(pruned, object);
}
