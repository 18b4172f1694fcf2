import { escapeKeyword } from '../syntax/reserved-words.ts';
import type { CelValue } from '../values/cel-value.ts';
import { DurationValue } from '../values/duration-value.ts';
import { valueOfJson } from '../values/json-value.ts';
import { type ListSemantics, ListValue } from '../values/list-value.ts';
import { RecordMap } from '../values/map-value.ts';
import { ObjectValue } from '../values/object-value.ts';
import { CelRuntimeError } from '../values/runtime-errors.ts';
import { TimestampValue } from '../values/timestamp-value.ts';
import { type CelSchema, schemaIn } from './cel-schema.ts';
import { escapeFieldName, namesByEscaped } from './escape-name.ts';
import { schemaDurationNanos } from './schema-duration.ts';
import { withMetadata } from './schema-type.ts';

/** JSON as its schema says, lazily: field names escaped, formats as timestamps, durations and bytes. `isRoot` as for `typeOfSchema`. */
export function valueOfSchema(json: unknown, schema: CelSchema, isRoot = false): CelValue {
  if (json === null || json === undefined) return null;
  if (schema['x-kubernetes-int-or-string']) return intOrString(json);
  switch (schema.type) {
    case 'object':
      return objectOrMap(
        json,
        isRoot || schema['x-kubernetes-embedded-resource'] === true ? withMetadata(schema) : schema,
      );
    case 'array':
      return list(json, schema);
    case 'string':
      return typeof json === 'string' ? text(json, schema.format) : wrongType('string', json);
    case 'integer':
      if (typeof json === 'bigint') return json;
      return typeof json === 'number' && goTypeName(json) === 'int64' ? BigInt(json) : wrongType('int', json);
    case 'number':
      if (typeof json === 'bigint') return Number(json);
      return typeof json === 'number' ? json : wrongType('float', json);
    case 'boolean':
      return typeof json === 'boolean' ? json : wrongType('bool', json);
    default:
      return valueOfJson(json);
  }
}

function objectOrMap(json: unknown, schema: CelSchema): CelValue {
  if (typeof json !== 'object' || Array.isArray(json)) {
    throw new CelRuntimeError('invalid data, expected a map for the provided schema with type=object');
  }
  const record = json as Readonly<Record<string, unknown>>;
  const { properties = {} } = schema;
  const additionalProperties = schemaIn(schema.additionalProperties);
  if (additionalProperties !== undefined)
    return new RecordMap(record, (value) => valueOfSchema(value, additionalProperties));
  if (schema.properties === undefined && schema['x-kubernetes-preserve-unknown-fields']) return valueOfJson(json);
  const names = namesByEscaped(properties);
  // As upstream, a nullable field that is null counts as absent.
  const isThere = (name: string): boolean => Object.hasOwn(record, name) && record[name] !== null;
  return new ObjectValue(
    'object',
    () => [...names].flatMap(([escaped, name]) => (isThere(name) ? [escaped] : [])),
    (selected) => {
      const name = names.get(escapeKeyword(selected));
      if (name === undefined || !isThere(name)) return undefined;
      return valueOfSchema(record[name], properties[name] as CelSchema);
    },
  );
}

function list(json: unknown, schema: CelSchema): CelValue {
  if (!Array.isArray(json)) {
    throw new CelRuntimeError('invalid data, expected an array for the provided schema with type=array');
  }
  const items = schemaIn(schema.items) ?? {};
  return new ListValue(json.length, (index) => valueOfSchema(json[index], items), semanticsOf(schema));
}

function semanticsOf(schema: CelSchema): ListSemantics {
  switch (schema['x-kubernetes-list-type']) {
    case 'set':
      return { type: 'set' };
    case 'map':
      return {
        type: 'map',
        keys: (schema['x-kubernetes-list-map-keys'] ?? []).flatMap((key) => escapeFieldName(key) ?? []),
      };
    default:
      return { type: 'atomic' };
  }
}

function text(json: string, format: string | undefined): CelValue {
  switch (format) {
    case 'byte':
      return Uint8Array.from(Buffer.from(json, 'base64'));
    case 'duration':
      return duration(json);
    case 'date':
      return TimestampValue.parse(`${json}T00:00:00Z`) ?? invalid('date', json);
    case 'date-time':
      return (
        TimestampValue.parse(json || '1970-01-01T00:00:00Z') ??
        TimestampValue.parse(`${json}Z`) ??
        invalid('date-time', json)
      );
    default:
      return json;
  }
}

function intOrString(json: unknown): CelValue {
  if (typeof json === 'string' || goTypeName(json) === 'int64') return valueOfJson(json);
  throw new CelRuntimeError('invalid data, expected XIntOrString value to be either a string or integer');
}

function duration(json: string): CelValue {
  const nanos = schemaDurationNanos(json);
  if (nanos === undefined) throw new CelRuntimeError(`Invalid duration ${json}: unable to parse ${json} as duration`);
  return new DurationValue(nanos);
}

function invalid(format: string, json: string): never {
  throw new CelRuntimeError(`Invalid ${format} formatted string ${JSON.stringify(json)}`);
}

function wrongType(wanted: string, json: unknown): never {
  throw new CelRuntimeError(`invalid data, expected ${wanted}, got ${goTypeName(json)}`);
}

/** The type that a value of JSON has in upstream's messages. */
export function goTypeName(json: unknown): string {
  if (json === null) return '<nil>';
  if (Array.isArray(json)) return '[]interface {}';
  switch (typeof json) {
    case 'object':
      return 'map[string]interface {}';
    case 'number':
      return Number.isInteger(json) && Math.abs(json) < 2 ** 63 ? 'int64' : 'float64';
    case 'bigint':
      return 'int64';
    case 'boolean':
      return 'bool';
    default:
      return typeof json;
  }
}
