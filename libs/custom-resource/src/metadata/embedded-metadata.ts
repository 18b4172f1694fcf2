import {
  checkShape,
  dns1035LabelErrors,
  encodeInOrder,
  type FieldError,
  Findings,
  fieldErrorText,
  invalidValue,
  type ObjectMeta,
  pathSegmentErrors,
  required,
  validateMeta,
} from '@orrery/api';
import {
  childPath,
  describedParts,
  isEmbedded,
  isJsonObject,
  itemsOf,
  type JsonObject,
  keyPath,
  propertyOf,
  type Schema,
  valueSchemaOf,
} from '../schema/schema-node.ts';

const objectMetaType = 'apimachinery.pkg.apis.meta.v1.ObjectMeta';

/** What reading the metadata of an object, and of the objects embedded in it, has found. */
export interface MetadataReport {
  readonly unknownFields: string[];
  readonly typeErrors: string[];
}

/**
 * Brings the metadata of a resource into the form of `ObjectMeta`, in place. `dropMalformed`: what has
 * not the right type goes, as for objects that were stored before a schema said so; otherwise it is reported.
 */
export function coerceMetadata(object: JsonObject, dropMalformed: boolean): MetadataReport {
  const coercion = new Coercion(dropMalformed);
  coercion.resource(object, '');
  return coercion.report();
}

/** As `coerceMetadata`, for the resources that are embedded in a value. */
export function coerceEmbedded(value: unknown, schema: Schema, dropMalformed: boolean): MetadataReport {
  const coercion = new Coercion(dropMalformed);
  coercion.fields(value, schema, '');
  return coercion.report();
}

class Coercion {
  readonly unknownFields = new Findings();
  readonly typeErrors = new Findings();

  constructor(private readonly dropMalformed: boolean) {}

  report(): MetadataReport {
    return { unknownFields: this.unknownFields.items.sort(), typeErrors: this.typeErrors.items };
  }

  resource(object: JsonObject, path: string): void {
    if (path !== '') for (const name of ['apiVersion', 'kind']) this.text(object, name, path);
    if (!Object.hasOwn(object, 'metadata')) return;
    const at = childPath(path, 'metadata');
    const { metadata } = object;
    const { pruned, unknownFields, typeErrors } = checkShape(objectMetaType, metadata ?? {});
    if (typeErrors.length === 0) {
      object.metadata = pruned;
      for (const field of unknownFields) this.unknownFields.add(`${at}.${field}`);
    } else if (!this.dropMalformed) {
      const [error = ''] = typeErrors;
      this.typeErrors.add(
        path === '' ? error : fieldErrorText(invalidValue(at, JSON.parse(encodeInOrder(metadata)), error)),
      );
    } else if (isJsonObject(metadata)) {
      object.metadata = wellFormed(metadata);
    } else {
      delete object.metadata;
    }
  }

  fields(value: unknown, schema: Schema | undefined, path: string): void {
    if (!schema) return;
    if (Array.isArray(value)) {
      const items = itemsOf(schema);
      for (const [i, item] of value.entries()) this.node(item, items, `${path}[${i}]`);
    } else if (isJsonObject(value)) {
      for (const name of describedParts(value, schema)) {
        this.node(value[name], propertyOf(schema, name) ?? valueSchemaOf(schema), pathOfPart(schema, path, name));
      }
    }
  }

  private node(value: unknown, schema: Schema | undefined, path: string): void {
    if (schema && isEmbedded(schema) && isJsonObject(value)) this.resource(value, path);
    this.fields(value, schema, path);
  }

  private text(object: JsonObject, name: string, path: string): void {
    if (!Object.hasOwn(object, name) || typeof object[name] === 'string') return;
    if (this.dropMalformed) delete object[name];
    else this.typeErrors.add(fieldErrorText(invalidValue(childPath(path, name), object[name], 'must be a string')));
  }
}

function pathOfPart(schema: Schema, path: string, name: string): string {
  return propertyOf(schema, name) ? childPath(path, name) : keyPath(path, name);
}

/** The fields of metadata that can be read one by one. */
function wellFormed(metadata: JsonObject): JsonObject {
  const kept: JsonObject = {};
  for (const [name, value] of Object.entries(metadata)) {
    const { pruned, typeErrors } = checkShape(objectMetaType, { [name]: value });
    if (typeErrors.length === 0) Object.assign(kept, pruned);
  }
  return kept;
}

/** Resources embedded in another need a kind, a version, and metadata that are well formed. */
export function validateEmbedded(value: unknown, schema: Schema | undefined, path = ''): FieldError[] {
  if (!schema) return [];
  if (Array.isArray(value)) {
    const items = itemsOf(schema);
    return value.flatMap((item, i) => validateResources(item, items, `${path}[${i}]`));
  }
  if (!isJsonObject(value)) return [];
  return describedParts(value, schema).flatMap((name) =>
    validateResources(value[name], propertyOf(schema, name) ?? valueSchemaOf(schema), pathOfPart(schema, path, name)),
  );
}

/** As `validateEmbedded`, for a value that may be an embedded resource itself. */
export function validateResources(value: unknown, schema: Schema | undefined, path: string): FieldError[] {
  const own = schema && isEmbedded(schema) && isJsonObject(value) ? validateResource(value, path) : [];
  return [...own, ...validateEmbedded(value, schema, path)];
}

function validateResource(object: JsonObject, path: string): FieldError[] {
  const findings = (['apiVersion', 'kind'] as const)
    .filter((name) => !Object.hasOwn(object, name))
    .map((name) => required(childPath(path, name)));
  const { apiVersion, kind, metadata } = object;
  if (apiVersion !== undefined)
    findings.push(...validateText(apiVersion, versionProblem, childPath(path, 'apiVersion')));
  if (kind !== undefined) findings.push(...validateText(kind, kindProblem, childPath(path, 'kind')));
  return metadata === undefined
    ? findings
    : [...findings, ...validateEmbeddedMeta(metadata, childPath(path, 'metadata'))];
}

function validateText(value: unknown, problemOf: (text: string) => string | undefined, path: string): FieldError[] {
  if (typeof value !== 'string') return [invalidValue(path, value, 'must be a string')];
  const problem = value === '' ? 'must not be empty' : problemOf(value);
  return problem === undefined ? [] : [invalidValue(path, value, problem)];
}

function versionProblem(apiVersion: string): string | undefined {
  return apiVersion.split('/').length > 2 ? `unexpected GroupVersion string: ${apiVersion}` : undefined;
}

function kindProblem(kind: string): string | undefined {
  const texts = dns1035LabelErrors(kind.toLowerCase());
  return texts.length > 0 ? `may have mixed case, but should otherwise match: ${texts.join(',')}` : undefined;
}

/** An embedded object need not have a name, and may or may not have a namespace. */
function validateEmbeddedMeta(metadata: unknown, path: string): FieldError[] {
  const { pruned, typeErrors } = checkShape(objectMetaType, metadata ?? {});
  if (typeErrors[0] !== undefined) return [invalidValue(path, metadata, typeErrors[0])];
  const { name, namespace, ...rest } = pruned as ObjectMeta;
  const complete = { ...rest, name: name || 'fakename', ...(namespace && { namespace }) } as ObjectMeta;
  return validateMeta(complete, namespace !== undefined && namespace !== '', pathSegmentErrors, path);
}
