import { isUtf8 } from 'node:buffer';
import {
  ApiError,
  type ApiObject,
  applyJsonPatch,
  applyMergePatch,
  applyStrategicMergePatch,
  badRequest,
  floatPathLengthMax,
  jsonKind,
  jsonPatchFindings,
  PatchError,
  patchText,
  rejectedRequest,
  type ShapeOptions,
  type TypeSchemas,
  tooLarge,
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

/** A patch as it came: its form, its value and the fields that it gives twice. */
export interface PatchRequest extends DecodedBody {
  readonly form: 'json' | 'merge' | 'strategic' | 'apply';
}

/** Throws `UnsupportedMediaType` for forms that the resource does not take. */
export function patchFormOf({ request, info }: ResourceContext): PatchRequest['form'] {
  const form = forms[mediaTypeOf(request.header('content-type'))];
  const isCustom = info.custom !== undefined;
  if (form !== undefined && !(form === 'strategic' && isCustom)) return form;
  throw unsupportedMediaType(Object.keys(forms).filter((type) => !isCustom || forms[type] !== 'strategic'));
}

/** Throws `BadRequest` for what cannot be read. */
export function readPatch(context: ResourceContext): PatchRequest {
  const form = patchFormOf(context);
  const { body } = context.request;
  const read = form === 'apply' ? readApplied(body) : readJsonPatch(body, form);
  context.notes.sent(read.value);
  return { form, ...read };
}

function readJsonPatch(body: Uint8Array, form: PatchRequest['form']): DecodedBody {
  const prefix = form === 'strategic' ? '' : 'error decoding patch: ';
  const read = readJson(body, prefix);
  const wanted = form === 'json' ? '[]handlers.jsonPatchOp' : 'map[string]interface {}';
  if (Array.isArray(read.value) === (form === 'json') && typeof read.value === 'object') return read;
  throw badRequest(`${prefix}json: cannot unmarshal ${jsonKind(read.value)} into Go value of type ${wanted}`);
}

/** The document after the patch; the document itself is not changed. `typeName` tells a strategic patch how lists merge. */
export function applyPatch(
  patch: PatchRequest,
  document: ApiObject,
  context: ResourceContext,
  typeName: string,
): PatchedValue {
  const { form } = patch;
  try {
    const value = patched(patch, document, typeName, context.info.release?.types);
    const findings = fieldValidationOf(context.request.query) === 'Ignore' ? [] : findingsOf(patch);
    return {
      value,
      findings,
      decoding: decodingOf(patch),
      text: () => (form === 'strategic' ? patchText(patch.value) : JSON.stringify(value)),
    };
  } catch (error) {
    if (error instanceof PatchError) throw patchFailure(error);
    throw error;
  }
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
      return applyMergePatch(document, value);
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
    case 'unmergeable':
      return badRequest(message);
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

function readJson(body: Uint8Array, prefix: string): DecodedBody {
  try {
    return parseJson(body);
  } catch (cause) {
    if (cause instanceof ApiError) throw cause;
    throw badRequest(`${prefix}${cause instanceof Error ? cause.message : ''}`);
  }
}

/** An applied object is YAML, and clients mostly send the JSON that YAML contains. */
function readApplied(body: Uint8Array): DecodedBody {
  if (!isUtf8(body) || !/^\s*\{/.test(Buffer.from(body.subarray(0, 64)).toString())) return readYaml(body);
  try {
    return parseJson(body);
  } catch (cause) {
    if (cause instanceof ApiError) throw cause;
    return readYaml(body);
  }
}

function readYaml(body: Uint8Array): DecodedBody {
  try {
    return parseYaml(body);
  } catch (cause) {
    if (cause instanceof ApiError) throw cause;
    throw badRequest(`error decoding YAML: ${cause instanceof Error ? cause.message : ''}`);
  }
}
