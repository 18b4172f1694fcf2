import {
  checkShape,
  dns1035LabelErrors,
  type FieldError,
  Findings,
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
 * Brings the metadata of a resource and of the resources embedded in it into the form of `ObjectMeta`, in place. `dropMalformed`: what has
 * not the right type goes, as for objects that were stored before a schema said so; otherwise it is reported.
 */
export function coerceMetadata(object: JsonObject, schema: Schema, dropMalformed: boolean): MetadataReport {
  const coercion = new Coercion(dropMalformed);
  coercion.resource(object, '');
  coercion.fields(object, schema, '');
  return { unknownFields: coercion.unknownFields.items, typeErrors: coercion.typeErrors.items };
}

class Coercion {
  readonly unknownFields = new Findings();
  readonly typeErrors = new Findings();

  constructor(private readonly dropMalformed: boolean) {}

  resource(object: JsonObject, path: string): void {
    if (path !== '') for (const name of ['apiVersion', 'kind']) this.text(object, name, path);
    if (!Object.hasOwn(object, 'metadata')) return;
    const at = childPath(path, 'metadata');
    const { metadata } = object;
    const { pruned, unknownFields, typeErrors } = checkShape(objectMetaType, metadata ?? {}, at);
    if (typeErrors.length === 0) {
      object.metadata = pruned;
      for (const field of unknownFields) this.unknownFields.add(field);
    } else if (!this.dropMalformed) {
      for (const error of typeErrors) this.typeErrors.add(error);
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
        this.node(value[name], propertyOf(schema, name) ?? valueSchemaOf(schema), childPath(path, name));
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
    else this.typeErrors.add(`${childPath(path, name)}: Invalid value: "string": must be string`);
  }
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
    return value.flatMap((item, i) => validateNode(item, items, `${path}[${i}]`));
  }
  if (!isJsonObject(value)) return [];
  return describedParts(value, schema).flatMap((name) =>
    validateNode(value[name], propertyOf(schema, name) ?? valueSchemaOf(schema), childPath(path, name)),
  );
}

function validateNode(value: unknown, schema: Schema | undefined, path: string): FieldError[] {
  const own = schema && isEmbedded(schema) && isJsonObject(value) ? validateResource(value, path) : [];
  return [...own, ...validateEmbedded(value, schema, path)];
}

function validateResource(object: JsonObject, path: string): FieldError[] {
  const findings = (['apiVersion', 'kind'] as const)
    .filter((name) => !Object.hasOwn(object, name))
    .map((name) => required(`${path}.${name}`));
  const { apiVersion, kind, metadata } = object;
  if (apiVersion !== undefined) findings.push(...validateText(apiVersion, versionProblem, `${path}.apiVersion`));
  if (kind !== undefined) findings.push(...validateText(kind, kindProblem, `${path}.kind`));
  return isJsonObject(metadata) ? [...findings, ...validateEmbeddedMeta(metadata, `${path}.metadata`)] : findings;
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
function validateEmbeddedMeta(metadata: JsonObject, path: string): FieldError[] {
  const { name, namespace, ...rest } = metadata as unknown as ObjectMeta;
  const complete = { ...rest, name: name || 'fakename', ...(namespace && { namespace }) } as ObjectMeta;
  return validateMeta(complete, namespace !== undefined && namespace !== '', pathSegmentErrors, path);
}
