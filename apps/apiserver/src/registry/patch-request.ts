import { isUtf8 } from 'node:buffer';
import {
  ApiError,
  type ApiObject,
  applyJsonPatch,
  applyMergePatch,
  applyStrategicMergePatch,
  badRequest,
  copyJson,
  encodeInOrder,
  floatPathLengthMax,
  isBadRequest,
  isRecord,
  jsonKind,
  jsonPatchFindings,
  type KeyOrders,
  noteMergePatchOrders,
  PatchError,
  rejectedRequest,
  type ShapeOptions,
  spentPatchText,
  structOrders,
  type TypeSchemas,
  tooLarge,
  unknownFailure,
  unsupportedMediaType,
} from '@orrery/api';
import { type DecodedBody, mediaTypeOf, parseJson, parseYaml } from '../negotiation/request-body.ts';
import type { PatchedValue } from './object-decoder.ts';
import { fieldValidationOf, type ResourceContext } from './resource-context.ts';

const forms: Readonly<Record<string, PatchRequest['form']>> = {
  'application/json-patch+json': 'json',
  'application/merge-patch+json': 'merge',
  'application/strategic-merge-patch+json': 'strategic',
  'application/apply-patch+yaml': 'apply',
};

/** YAML allows 1,024 characters, with the quotes. */
const yamlKeyLengthMax = 1_022;

/** A patch as it came: its form, its value and the fields that it gives twice. */
export interface PatchRequest extends DecodedBody {
  readonly form: 'json' | 'merge' | 'strategic' | 'apply';
  /** Why the body cannot be read. Upstream looks for the object first. */
  readonly failure?: ApiError;
}

/** Throws `UnsupportedMediaType` for forms that the resource does not take. */
export function patchFormOf({ request, info }: ResourceContext): PatchRequest['form'] {
  const form = forms[mediaTypeOf(request.header('content-type'))];
  const isCustom = info.custom !== undefined;
  if (form !== undefined && !(form === 'strategic' && isCustom)) return form;
  throw unsupportedMediaType(Object.keys(forms).filter((type) => !isCustom || forms[type] !== 'strategic'));
}

export function readPatch(context: ResourceContext): PatchRequest {
  const form = patchFormOf(context);
  const { body } = context.request;
  try {
    const read =
      form === 'apply'
        ? readApplied(body)
        : readJsonPatch(body, form, context.request.query.get('fieldValidation') !== 'Ignore');
    context.notes.sent(read.value);
    return { form, ...read };
  } catch (failure) {
    if (failure instanceof ApiError && isBadRequest(failure))
      return { form, value: null, duplicateFields: [], failure };
    throw failure;
  }
}

/** Without field validation, the errors are those of upstream's patch library. */
function readJsonPatch(body: Uint8Array, form: PatchRequest['form'], isValidated: boolean): DecodedBody {
  const explain = (problem: string) => {
    if (isValidated && form !== 'strategic') return `error decoding patch: ${problem}`;
    return form === 'merge' ? 'Invalid JSON Patch' : problem;
  };
  const read = readJson(body, explain);
  const { value } = read;
  if (value === null) return form === 'merge' ? read : { ...read, value: form === 'json' ? [] : {} };
  if (form === 'merge' && !isValidated) return read;
  const problem = form === 'json' ? operationsProblem(value, isValidated) : objectProblem(value);
  if (problem !== undefined) throw badRequest(explain(problem));
  return read;
}

function objectProblem(value: unknown): string | undefined {
  return isRecord(value) ? undefined : wrongType(value, 'map[string]interface {}');
}

function operationsProblem(operations: unknown, isValidated: boolean): string | undefined {
  if (!Array.isArray(operations))
    return wrongType(operations, isValidated ? '[]handlers.jsonPatchOp' : 'jsonpatch.Patch');
  for (const operation of operations) {
    if (operation === null) continue;
    if (!isRecord(operation)) return wrongType(operation, isValidated ? 'handlers.jsonPatchOp' : 'jsonpatch.Operation');
    const wrong = ['op', 'path', 'from'].find((name) => typeof (operation[name] ?? '') !== 'string');
    if (wrong && isValidated) return wrongType(operation[wrong], 'string', `struct field jsonPatchOp.${wrong}`);
  }
  return undefined;
}

function wrongType(value: unknown, wanted: string, place = 'value'): string {
  return `json: cannot unmarshal ${jsonKind(value)} into Go ${place} of type ${wanted}`;
}

/** The document after the patch; the document itself is not changed. `typeName` tells a strategic patch how lists merge. */
export function applyPatch(
  patch: PatchRequest,
  document: ApiObject,
  context: ResourceContext,
  typeName: string,
): PatchedValue {
  if (patch.failure) throw patch.failure;
  const types = context.info.release?.types;
  try {
    const value = patched(patch, document, typeName, types);
    const findings = fieldValidationOf(context.request.query) === 'Ignore' ? [] : findingsOf(patch);
    // A custom resource is pruned in place, and a JSON patch can move parts of the document to where they are pruned.
    return {
      value: patch.form === 'json' && context.info.custom ? copyJson(value) : value,
      findings,
      decoding: decodingOf(patch),
      text: () =>
        patch.form === 'strategic'
          ? spentPatchText(typeName, document, patch.value, types)
          : patchedJson(patch, document, structOrders(typeName, document, types)),
    };
  } catch (error) {
    if (error instanceof PatchError) throw patchFailure(error);
    throw error;
  }
}

/** Upstream sorts the keys of the objects that a patch touches. The others, which the result shares with the document, keep their order. */
function patchedJson(patch: PatchRequest, document: ApiObject, orders: KeyOrders): string {
  const value = patch.form === 'json' ? applyJsonPatch(document, patch.value, orders) : patched(patch, document, '');
  if (isRecord(patch.value)) noteMergePatchOrders(orders, document, patch.value);
  orders.delete(value);
  return encodeInOrder(value, orders, decodingOf(patch).floatLiterals);
}

/** JSON patches and merge patches carry their numbers into the object as they are written. */
function decodingOf({ form, value, floatLiterals }: PatchRequest): ShapeOptions {
  if (form === 'strategic') return { isUnstructured: true };
  if (form !== 'json' || !floatLiterals) return { floatLiterals };
  const targetOf = (_: string, index: string) =>
    String((value as { path?: unknown }[])[Number(index)]?.path)
      .slice(1, floatPathLengthMax)
      .replace(/\/(\d+)(?=\/|$)/g, '[$1]')
      .replaceAll('/', '.');
  return {
    floatLiterals: new Map(
      [...floatLiterals].map(([path, text]) => [path.replace(/^\[(\d+)\]\.value/, targetOf), text]),
    ),
  };
}

function patched({ form, value }: PatchRequest, document: ApiObject, typeName: string, types?: TypeSchemas): unknown {
  switch (form) {
    case 'json':
      return applyJsonPatch(document, value);
    case 'strategic':
      return applyStrategicMergePatch(typeName, document, value, types);
    default:
      return Array.isArray(value) ? value : applyMergePatch(document, value);
  }
}

/** What strict decoding finds in a patch before it is applied. */
function findingsOf({ form, value, duplicateFields }: PatchRequest): string[] {
  const duplicates = duplicateFields.map((field) => `duplicate field ${JSON.stringify(field)}`);
  if (form !== 'json') return duplicates;
  return [...jsonPatchFindings(value), ...duplicates].map((finding) => `json patch ${finding}`);
}

function patchFailure({ reason, message }: PatchError): Error {
  switch (reason) {
    case 'malformed':
      return badRequest(message);
    case 'unmergeable':
      return unknownFailure(message);
    case 'tooLarge':
      return tooLarge(message);
    case 'notApplicable':
      return rejectedRequest();
    case 'tooMuchCopied':
      return new ApiError({ ...rejectedRequest().status, message });
    default:
      return reason satisfies never;
  }
}

function readJson(body: Uint8Array, explain: (problem: string) => string): DecodedBody {
  try {
    return parseJson(body);
  } catch (cause) {
    if (cause instanceof ApiError) throw cause;
    throw badRequest(explain(cause instanceof Error ? cause.message : ''));
  }
}

/** An applied object is YAML, and clients mostly send the JSON that YAML contains. */
function readApplied(body: Uint8Array): DecodedBody {
  if (!isUtf8(body) || !/^\s*\{/.test(Buffer.from(body.subarray(0, 64)).toString())) return readYaml(body);
  try {
    const read = parseJson(body);
    if (body.length <= yamlKeyLengthMax || !hasOverlongKey(read.value)) return read;
    throw badRequest("error decoding YAML: error converting YAML to JSON: yaml: did not find expected ',' or '}'");
  } catch (cause) {
    if (cause instanceof ApiError) throw cause;
    return readYaml(body);
  }
}

function hasOverlongKey(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(hasOverlongKey);
  if (typeof value !== 'object') return false;
  for (const key in value) if (key.length > yamlKeyLengthMax || hasOverlongKey(value[key as keyof object])) return true;
  return false;
}

function readYaml(body: Uint8Array): DecodedBody {
  try {
    return parseYaml(body);
  } catch (cause) {
    if (cause instanceof ApiError) throw cause;
    throw badRequest(
      `error decoding YAML: error converting YAML to JSON: ${cause instanceof Error ? cause.message : ''}`,
    );
  }
}
