import { formatTime, parseTime } from '@orrery/runtime';
import { Findings } from '../errors/findings.ts';
import { Quantity, QuantityError } from '../quantity/quantity.ts';
import { isRecord } from './json-object.ts';
import type { FieldSchema, FieldType, ScalarType } from './type-schemas.ts';
import { TypeSchemas } from './type-schemas.ts';
import { absentValue, isSameAsNone, zeroValue } from './zero-value.ts';

/** What decoding finds about a value that a client sent. */
export interface ShapeReport {
  /** Paths as upstream writes them: `spec.template.spec.containers[0].foo`. */
  readonly unknownFields: readonly string[];
  /** Texts of upstream's decoder; it reports only the first. With any of them the value cannot be handled. */
  readonly typeErrors: readonly string[];
  /**
   * The value as upstream's types hold it and write it again: no unknown fields, no zero values where they are the same as none, something for
   * fields that are always there (`''`, 0, `{}`, `null`), quantities and times in canonical form.
   */
  readonly pruned: unknown;
}

/** Compares a value with a type of the API. Never changes it. `path` stands before all reported paths. */
export function checkShape(
  typeName: string,
  value: unknown,
  path = '',
  schemas: TypeSchemas = TypeSchemas.builtIn(),
): ShapeReport {
  const check = new ShapeCheck(schemas);
  const pruned = check.value(schemas.typeOf(typeName), value, { parent: undefined, step: path, struct: undefined });
  return { unknownFields: check.unknownFields.items, typeErrors: check.typeErrors.items, pruned };
}

/** Where a value stands. Only messages need paths as text, and most values give no reason for one. */
interface Place {
  /** `undefined` at the top, where `step` is the path that stands before all others. */
  readonly parent: Place | undefined;
  /** Name of a field, key of a map or index of a list. */
  readonly step: string | number;
  /** Type that the step is a field of; `undefined` for keys and indexes. */
  readonly struct: string | undefined;
}

const goScalars: Record<ScalarType, string> = {
  string: 'string',
  bytes: '[]uint8',
  int32: 'int32',
  int64: 'int64',
  double: 'float64',
  boolean: 'bool',
};

const integerRanges = { int32: 2 ** 31, int64: 2 ** 63 } as const;

const schemaType = 'apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps';
const nestedSchemaTypes: ReadonlySet<string> = new Set([`${schemaType}OrArray`, `${schemaType}OrBool`]);

class ShapeCheck {
  readonly unknownFields = new Findings();

  constructor(
    private readonly schemas: TypeSchemas,
    readonly typeErrors = new Findings(),
  ) {}

  value(type: FieldType, value: unknown, place: Place): unknown {
    switch (type.kind) {
      case 'object':
        return this.object(type.typeName, value, place);
      case 'list':
        return this.list(type, value, place);
      case 'map':
        return this.map(type, value, place);
      case 'scalar':
        return this.scalar(type.scalar, value, place);
      case 'intOrString':
        return this.intOrString(value);
      case 'quantity':
        return this.quantity(value);
      case 'time':
        return this.time(value, type.micro);
      case 'any':
        return nestedSchemaTypes.has(type.typeName) ? this.nestedSchema(value, place) : value;
      default:
        return type satisfies never;
    }
  }

  private object(typeName: string, value: unknown, place: Place): unknown {
    if (value === null) return zeroValue({ kind: 'object', typeName }, this.schemas);
    if (!isRecord(value)) return this.wrongType(value, goName(typeName), place);
    const { fields, alwaysPresent } = this.schemas.get(typeName);
    const held: Record<string, unknown> = { ...value };
    let isComplete = true;
    for (const name in held) {
      const given = held[name];
      const fieldValue = this.field(fields.get(name), given, { parent: place, step: name, struct: typeName });
      if (fieldValue === undefined) isComplete = false;
      if (fieldValue !== given) held[name] = fieldValue;
    }
    const pruned = isComplete ? held : withoutUndefined(held);
    for (const field of alwaysPresent) pruned[field.name] ??= absentValue(field, this.schemas);
    return pruned;
  }

  /** A CRD's `items` or `additionalProperties`. Upstream decodes them separately, and so drops their unknown fields without a warning. */
  private nestedSchema(value: unknown, place: Place): unknown {
    return isRecord(value) ? new ShapeCheck(this.schemas, this.typeErrors).object(schemaType, value, place) : value;
  }

  /** `undefined` where the object is to have no such field. */
  private field(field: FieldSchema | undefined, value: unknown, place: Place): unknown {
    if (!field && !this.unknownFields.isFull) this.unknownFields.add(pathTo(place));
    if (!field || value === null) return undefined;
    const held = this.value(field.type, value, place);
    return isSameAsNone(field, held) ? undefined : held;
  }

  private list(type: FieldType & { kind: 'list' }, value: unknown, place: Place): unknown {
    if (!Array.isArray(value)) return this.wrongType(value, goType(type), place);
    return value.map((item: unknown, i) => {
      if (item === null) return zeroValue(type.items, this.schemas);
      return this.value(type.items, item, { parent: place, step: i, struct: undefined });
    });
  }

  private map(type: FieldType & { kind: 'map' }, value: unknown, place: Place): unknown {
    if (!isRecord(value)) return this.wrongType(value, goType(type), place);
    // Spreading a large map is slow, but it defines a key `__proto__`, so that the assignment below does not change the prototype.
    const pruned: Record<string, unknown> = Object.hasOwn(value, '__proto__') ? { ...value } : {};
    for (const key of Object.keys(value)) {
      const item = value[key];
      const held =
        item === null
          ? zeroValue(type.values, this.schemas)
          : this.value(type.values, item, { parent: place, step: key, struct: undefined });
      pruned[key] = held;
    }
    return pruned;
  }

  private scalar(scalar: ScalarType, value: unknown, place: Place): unknown {
    switch (scalar) {
      case 'string':
        return typeof value === 'string' ? value : this.wrongType(value, 'string', place);
      case 'boolean':
        return typeof value === 'boolean' ? value : this.wrongType(value, 'bool', place);
      case 'double':
        return typeof value === 'number' || typeof value === 'bigint'
          ? Number(value)
          : this.wrongType(value, 'float64', place);
      case 'bytes':
        return this.bytes(value, place);
      case 'int32':
      case 'int64':
        return this.integer(scalar, value, place);
      default:
        return scalar satisfies never;
    }
  }

  private integer(scalar: 'int32' | 'int64', value: unknown, place: Place): unknown {
    if (typeof value === 'bigint' && scalar === 'int64') return this.tooManyBits(value, place);
    if (typeof value !== 'number') return this.wrongType(value, scalar, place);
    const range = integerRanges[scalar];
    if (Number.isInteger(value) && value >= -range && value < range) return value;
    return this.wrongType(value, scalar, place, `number ${value}`);
  }

  /** Fields of built-in kinds are numbers to everybody who reads them. */
  private tooManyBits(value: bigint, place: Place): unknown {
    if (this.typeErrors.isFull) return value;
    this.typeErrors.add(
      `json: cannot keep number ${value} of ${pathTo(place)} exactly: integers may have at most 53 bits here`,
    );
    return value;
  }

  private bytes(value: unknown, place: Place): unknown {
    if (typeof value !== 'string') return this.wrongType(value, goScalars.bytes, place);
    const compact = value.replace(/[\r\n]/g, '');
    const at = illegalBase64At(compact);
    if (at >= 0) this.typeErrors.add(`illegal base64 data at input byte ${at}`);
    return compact;
  }

  private intOrString(value: unknown): unknown {
    if (typeof value === 'string') return value;
    if (typeof value === 'number' && Number.isInteger(value)) return value;
    const got = typeof value === 'number' ? `number ${value}` : jsonKind(value);
    this.typeErrors.add(`json: cannot unmarshal ${got} into Go value of type int32`);
    return value;
  }

  private quantity(value: unknown): unknown {
    if (this.typeErrors.isFull) return value;
    try {
      return Quantity.parse(
        typeof value === 'number'
          ? value
          : typeof value === 'bigint' || typeof value === 'string'
            ? String(value).trim()
            : '',
      ).toString();
    } catch (error) {
      if (!(error instanceof QuantityError)) throw error;
      this.typeErrors.add(error.message);
      return value;
    }
  }

  private time(value: unknown, micro: boolean): unknown {
    if (typeof value !== 'string') return this.wrongType(value, 'string');
    const canonical = canonicalTime(value, micro);
    if (typeof canonical === 'string') return canonical;
    const layout = micro ? '2006-01-02T15:04:05.000000Z07:00' : '2006-01-02T15:04:05Z07:00';
    const { unread, as } = canonical;
    this.typeErrors.add(
      `parsing time ${JSON.stringify(value)} as "${layout}": cannot parse ${JSON.stringify(unread)} as "${as}"`,
    );
    return value;
  }

  /** Without a place for types that decode themselves: they do not know where they stand. */
  private wrongType(value: unknown, wanted: string, place?: Place, got: string = jsonKind(value)): unknown {
    if (this.typeErrors.isFull) return value;
    this.typeErrors.add(`json: cannot unmarshal ${got} into ${goPlace(place)} of type ${wanted}`);
    return value;
  }
}

/** Most times come in canonical form. Days after the 28th are not in every month, and so left to the calendar. */
const utcSeconds = /^\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\dZ$/;

/** In UTC; with six digits of a second or none. Otherwise what is left of the text, and the part of the layout that it does not fit. */
function canonicalTime(text: string, micro: boolean): string | { readonly unread: string; readonly as: string } {
  if (!micro && utcSeconds.test(text)) return text;
  const [, seconds, rest = ''] = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(.*)$/.exec(text) ?? [];
  if (seconds === undefined) return { unread: text, as: '2006' };
  const [, fraction = '', zone] = (micro ? /^\.(\d{6})(.*)$/ : /^(?:[.,](\d+))?(.*)$/).exec(rest) ?? [];
  if (zone === undefined) return { unread: rest, as: '.000000' };
  const at = /^(Z|[+-]\d\d:\d\d)$/.test(zone) ? parseTime(seconds + zone) : undefined;
  if (at === undefined) return { unread: zone, as: 'Z07:00' };
  return micro ? `${formatTime(at).slice(0, -1)}.${fraction}Z` : formatTime(at);
}

/** Position of the first byte that is not base64, as Go counts it; -1 where all is well. */
function illegalBase64At(text: string): number {
  const bad = text.search(/[^A-Za-z0-9+/=]/);
  if (bad >= 0) return bad;
  const padding = text.indexOf('=');
  const body = padding < 0 ? text : text.slice(0, padding);
  if (padding >= 0 && (text.length % 4 !== 0 || !/^={1,2}$/.test(text.slice(padding)))) return padding;
  return text.length % 4 === 0 ? -1 : body.length - (body.length % 4);
}

function jsonKind(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'boolean') return 'bool';
  return typeof value === 'bigint' ? 'number' : typeof value;
}

function goType(type: FieldType): string {
  switch (type.kind) {
    case 'list':
      return `[]${goType(type.items)}`;
    case 'map':
      return `map[string]${goType(type.values)}`;
    case 'scalar':
      return goScalars[type.scalar];
    case 'object':
    case 'any':
      return goName(type.typeName);
    case 'quantity':
      return 'resource.Quantity';
    case 'intOrString':
      return 'intstr.IntOrString';
    case 'time':
      return type.micro ? 'v1.MicroTime' : 'v1.Time';
    default:
      return type satisfies never;
  }
}

/** `api.core.v1.PodSpec` → `v1.PodSpec`. */
function goName(typeName: string): string {
  return typeName.split('.').slice(-2).join('.');
}

function withoutUndefined(fields: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const kept: Record<string, unknown> = {};
  for (const name in fields) if (fields[name] !== undefined) kept[name] = fields[name];
  return kept;
}

function pathTo({ parent, step }: Place): string {
  if (parent === undefined) return String(step);
  const above = pathTo(parent);
  return typeof step === 'number' ? `${above}[${step}]` : join(above, step);
}

/** The innermost field that a value is or stands below: `Go struct field PodSpec.spec.containers`. */
function goPlace(place: Place | undefined): string {
  let field = place;
  while (field !== undefined && field.struct === undefined) field = field.parent;
  if (field?.struct === undefined) return 'Go value';
  return `Go struct field ${field.struct.slice(field.struct.lastIndexOf('.') + 1)}.${goPathTo(field)}`;
}

/** Go's paths have neither indexes nor keys of maps. */
function goPathTo({ parent, step, struct }: Place): string {
  if (parent === undefined) return String(step);
  const above = goPathTo(parent);
  return struct === undefined ? above : join(above, String(step));
}

function join(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`;
}
