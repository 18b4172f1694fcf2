import { isRecord, jsonKind, parseApiVersion } from '@orrery/api';

const typeMetaStruct = String.raw`struct { APIVersion string "json:\"apiVersion,omitempty\""; Kind string "json:\"kind,omitempty\"" }`;

export const typeMetaPrefix = "couldn't get version/kind; json parse error: ";

/** Why upstream's decoder cannot tell the kind of a JSON value, which it does first. */
export function typeMetaProblem(value: unknown): string | undefined {
  const wrong = (found: unknown, place: string) =>
    `${typeMetaPrefix}json: cannot unmarshal ${jsonKind(found)} into Go ${place}`;
  if (!isRecord(value)) return wrong(value, `value of type ${typeMetaStruct}`);
  const field = ['apiVersion', 'kind'].find((name) => typeof (value[name] ?? '') !== 'string');
  if (field !== undefined) return wrong(value[field], `struct field .${field} of type string`);
  return value.apiVersion && !parseApiVersion(String(value.apiVersion))
    ? `unexpected GroupVersion string: ${value.apiVersion}`
    : undefined;
}

/** `scheme`: the place in upstream's source that its message names. */
export function unregisteredKind(apiVersion: string, kind: string, scheme: string): string {
  return `no kind ${JSON.stringify(kind)} is registered for version ${JSON.stringify(apiVersion)} in scheme "${scheme}"`;
}

/** What upstream's decoder takes a value for that should be an `expected`. */
export function claimedType(
  value: { apiVersion?: unknown; kind?: unknown },
  expected: { apiVersion: string; kind: string },
): typeof expected {
  return { apiVersion: String(value.apiVersion || expected.apiVersion), kind: String(value.kind || expected.kind) };
}
