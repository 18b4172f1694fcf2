import {
  ApiError,
  type ApiObject,
  apiVersionOf,
  applyDefaults,
  badRequest,
  cannotBeHandled,
  checkShape,
  convertVersion,
  encodeInOrder,
  goQuote,
  invalid,
  invalidValue,
  isBadRequest,
  isRecord,
  normalized,
  parseExactJson,
  protobufMediaType,
  type ResourceInfo,
  type ResourceLookup,
  type ShapeOptions,
  strictDecoding,
  structOrders,
  unsupportedMediaType,
} from '@orrery/api';
import { awaited, type Task } from '@orrery/runtime';
import { type DecodedBody, decodeBody, mediaTypeOf, unrecognized } from '../negotiation/request-body.ts';
import { typeMetaPrefix } from '../type-meta/type-meta.ts';
import { type ExpectedKind, isInRemovedVersion, kindProblem } from './built-in-kind-check.ts';
import { checkCustomKind, checkPatchedCustomKind, MissingKindError } from './custom-kind-check.ts';
import type { ObjectLookup } from './object-lookup.ts';
import { type FieldValidation, fieldValidationOf, type ResourceContext } from './resource-context.ts';

const customResourceMediaTypes = ['application/json', 'application/yaml'];
/** Unknown fields named in one answer. */
const findingsMax = 100;

/** A value that a patch has made, before anybody has looked whether it is an object of its kind. */
export interface PatchedValue {
  readonly value: unknown;
  /** What strict decoding found in the patch itself. */
  readonly findings: readonly string[];
  readonly decoding?: ShapeOptions;
  /** The value as errors show it. */
  text(): string;
}

/** Turns what clients send into objects of the stored version, with defaults: checks kind and shape, and notes what is to be warned of. */
export class ObjectDecoder {
  constructor(
    private readonly resources: ResourceLookup,
    private readonly objects?: Pick<ObjectLookup, 'cached'>,
  ) {}

  /** The object in the body of a create or an update. */
  *decode(context: ResourceContext): Task<ApiObject> {
    const { request, info } = context;
    const contentType = request.header('content-type');
    if (info.custom !== undefined && mediaTypeOf(contentType) === protobufMediaType) {
      throw unsupportedMediaType(customResourceMediaTypes);
    }
    const body = decodeBody(request.body, contentType, info.kind);
    yield* awaited(context.notes.yieldIfBusy());
    const fields =
      info.custom === undefined ? this.fieldsOf(body.value, info, request.body) : customFields(body.value, context);
    const requested = fieldValidationOf(request.query);
    // A newer client's fields: upstream skips unknown field numbers silently.
    const validation = mediaTypeOf(contentType) === protobufMediaType ? 'Ignore' : requested;
    const inspected = inspect(fields, info, {
      floatLiterals: body.floatLiterals,
      warn: (text) => context.notes.warn(text),
    });
    const judged = this.judged(info, this.repaired(inspected, context), body.duplicateFields, validation);
    for (const warning of judged.warnings) context.notes.warn(warning);
    yield* awaited(context.notes.yieldIfBusy());
    const object = completed(judged.fields, context);
    context.notes.sent(convertVersion(object, context.stored, info));
    return object;
  }

  /** What a patch makes of an object. Throws `Invalid`, since it is the patch that is at fault. */
  decodePatched(patched: PatchedValue, context: ResourceContext): ApiObject {
    const { info, request, notes } = context;
    const validation = fieldValidationOf(request.query);
    const options = { ...patched.decoding, warn: (text: string) => notes.warn(text) };
    const given = this.patchedFields(patched, context);
    const isVersionless = !info.custom && !options.isUnstructured && !given.apiVersion;
    const inspected = isVersionless
      ? asInternalType(given)
      : inspectInOrder(given, info, options, () => patched.text());
    const [typeError] = inspected.typeErrors;
    if (typeError !== undefined) throw invalidPatch(patched, typeError);
    const findings = [...patched.findings, ...inspected.unknownFields.map(unknownField)].slice(0, findingsMax);
    if (findings.length > 0 && validation === 'Strict') {
      throw invalidPatch(patched, `strict decoding error: ${findings.join(', ')}`);
    }
    const fields = withKind(inspected.fields, info);
    if (validation === 'Warn') for (const finding of findings) notes.warn(finding);
    if (isVersionless) return { metadata: {} } as ApiObject;
    return completed(fields, context);
  }

  /** An object that server-side apply has made: it names only fields that there are. `typeErrors`: why it still is none. */
  decodeApplied(value: ApiObject, context: ResourceContext): { object: ApiObject; typeErrors: readonly string[] } {
    const { custom } = context.info;
    if (custom !== undefined) {
      custom.pruneMetadata(value);
      return { object: completed(value as unknown as Record<string, unknown>, context), typeErrors: [] };
    }
    const { fields, typeErrors } = inspectInOrder(value as unknown as Record<string, unknown>, context.info, {
      isUnstructured: true,
      warn: (text) => context.notes.warn(text),
    });
    return { object: typeErrors.length > 0 ? value : completed(fields, context), typeErrors };
  }

  /** Checks a body against a kind that need not be the resource's own (scale, binding, options of a deletion). */
  shape(
    { value, duplicateFields, floatLiterals }: DecodedBody,
    expected: ExpectedKind,
    typeName: string,
    { request, notes }: ResourceContext,
  ): Record<string, unknown> {
    const validation = fieldValidationOf(request.query);
    const fields = this.fieldsOf(value, expected);
    const { fields: judged, warnings } = this.judged(
      expected,
      inspect(fields, { typeName, release: this.resources.all()[0]?.release }, { floatLiterals }),
      duplicateFields,
      validation,
    );
    for (const warning of warnings) notes.warn(warning);
    return judged;
  }

  /** A client may send back what an older release stored, although it no longer decodes. */
  private repaired(inspected: Inspected, { info, stored, target }: ResourceContext): Inspected {
    if (inspected.typeErrors.length === 0 || target.verb !== 'update' || info.custom) return inspected;
    const old = this.objects?.cached(stored, target.namespace, target.name)?.object;
    const tolerated = old?.kind === info.kind ? inspect({ ...old }, stored, {}).typeErrors : [];
    if (!inspected.typeErrors.every((error) => tolerated.includes(error))) return inspected;
    const fields = normalized(info.typeName, inspected.fields, info.release?.types);
    return { ...inspect(fields, info, {}), unknownFields: inspected.unknownFields };
  }

  private fieldsOf(value: unknown, expected: ExpectedKind, body?: Uint8Array): Record<string, unknown> {
    const problem = kindProblem(value, expected, this.resources);
    if (problem === undefined) return value as Record<string, unknown>;
    if (problem.type === 'otherKind') throw cannotBeHandled(problem.got, expected.kind, problem.detail);
    if (problem.type === 'otherVersion') throw badRequest(problem.detail);
    throw unrecognized(body ?? Buffer.from(JSON.stringify(value) ?? ''), expected.kind, problem.detail);
  }

  private patchedFields(patched: PatchedValue, context: ResourceContext): Record<string, unknown> {
    const { info } = context;
    const { value } = patched;
    if (info.custom === undefined || !isRecord(value)) {
      // A strategic merge patch is converted to the path's type, whatever kind it names.
      const problem = patched.decoding?.isUnstructured ? undefined : kindProblem(value, info, this.resources);
      if (problem && !isInRemovedVersion(value, info)) throw invalidPatch(patched, problem.detail);
      return value as Record<string, unknown>;
    }
    try {
      checkPatchedCustomKind(value, context, () => patched.text());
      return value;
    } catch (error) {
      if ((error instanceof ApiError && isBadRequest(error)) || error instanceof MissingKindError)
        throw invalidPatch(patched, error.message);
      throw error;
    }
  }

  /** Throws what is wrong with a body, or gives it with what is to be warned of. */
  private judged(
    expected: ExpectedKind,
    { fields, unknownFields, typeErrors }: Inspected,
    duplicateFields: readonly string[],
    validation: FieldValidation,
  ): { fields: Record<string, unknown>; warnings: string[] } {
    const got = { version: expected.version, kind: expected.kind };
    const [typeError] = typeErrors;
    if (typeError !== undefined) throw cannotBeHandled(got, expected.kind, typeError);
    const findings = [...unknownFields.map(unknownField), ...duplicateFields.map(duplicateField)].slice(0, findingsMax);
    if (findings.length > 0 && validation === 'Strict') throw strictDecoding(got, findings);
    return {
      fields: withKind(fields, expected),
      warnings: validation === 'Warn' ? findings : [],
    };
  }
}

interface Inspected {
  /** Without what the kind does not have. */
  readonly fields: Record<string, unknown>;
  readonly unknownFields: readonly string[];
  readonly typeErrors: readonly string[];
}

function customFields(value: unknown, context: ResourceContext): Record<string, unknown> {
  const { request, info } = context;
  if (!isRecord(value)) throw unrecognized(request.body, info.kind, `${typeMetaPrefix}json: cannot unmarshal the body`);
  try {
    checkCustomKind(value, context, () => Buffer.from(request.body).toString('utf8'));
  } catch (error) {
    if (error instanceof MissingKindError) throw unrecognized(request.body, info.kind, error.message);
    throw error;
  }
  return value;
}

/** Compares fields with what the kind has; a kind without a type takes any. */
function inspect(
  fields: Record<string, unknown>,
  { custom, typeName, release }: Pick<ResourceInfo, 'custom' | 'typeName' | 'release'>,
  options: ShapeOptions,
): Inspected {
  if (custom !== undefined) {
    const { value, unknownFields, typeErrors } = custom.decode(fields);
    return { fields: { ...value }, unknownFields, typeErrors };
  }
  if (typeName === '') return { fields: { ...fields }, unknownFields: [], typeErrors: [] };
  const { pruned, unknownFields, typeErrors } = checkShape(typeName, fields, '', release?.types, options);
  return { fields: pruned as Record<string, unknown>, unknownFields, typeErrors };
}

/** Upstream reports the first error that it meets: in the patched JSON (`text`), or else in the order of its structs. */
function inspectInOrder(
  fields: Record<string, unknown>,
  info: ResourceInfo,
  options: ShapeOptions,
  text?: () => string,
): Inspected {
  const inspected = inspect(fields, info, options);
  const { typeErrors, unknownFields } = inspected;
  if (info.custom || typeErrors.length + unknownFields.length < 2) return inspected;
  if (options.isUnstructured && typeErrors.length === 0)
    return { ...inspected, unknownFields: unknownFields.toSorted() };
  const json =
    text && !options.isUnstructured
      ? text()
      : encodeInOrder(fields, structOrders(info.typeName, fields, info.release?.types));
  return { ...inspect(parseExactJson(json) as Record<string, unknown>, info, options), fields: inspected.fields };
}

/** In place, since a copy would lose the note of lists that were sent empty. */
function withKind(fields: Record<string, unknown>, expected: ExpectedKind): Record<string, unknown> {
  return Object.assign(fields, { kind: expected.kind, apiVersion: apiVersionOf(expected) });
}

/** Upstream decodes a patched object without a version into its internal type, which knows none of the fields. */
function asInternalType({ apiVersion: _, kind: __, ...others }: Record<string, unknown>): Inspected {
  return { fields: {}, unknownFields: Object.keys(others).sort(), typeErrors: [] };
}

/** In the stored version, with defaults. */
function completed(fields: Record<string, unknown>, { info, stored }: ResourceContext): ApiObject {
  const object = fields as unknown as ApiObject;
  object.metadata ??= {} as ApiObject['metadata'];
  const converted = convertVersion(object, info, stored);
  applyDefaults(stored, converted);
  return converted;
}

function invalidPatch(patched: PatchedValue, detail: string): ApiError {
  return invalid({ group: '', kind: '' }, '', [invalidValue('patch', patched.text(), detail)]);
}

function unknownField(path: string): string {
  return `unknown field ${goQuote(path)}`;
}

function duplicateField(path: string): string {
  return `duplicate field ${goQuote(path)}`;
}
