import type { FieldSchema, FieldType, ScalarType } from './type-schemas.ts';

/** Where a value stands. Only messages need paths as text, and most values give no reason for one. */
export interface Place {
  /** `undefined` at the top, where `step` is the path that stands before all others. */
  readonly parent: Place | undefined;
  /** Name of a field, key of a map or index of a list. */
  readonly step: string | number;
  /** Type that the step is a field of; `undefined` for keys and indexes. */
  readonly struct: string | undefined;
  readonly field?: FieldSchema | undefined;
}

const goScalars: Record<ScalarType, string> = {
  string: 'string',
  bytes: '[]uint8',
  int32: 'int32',
  int64: 'int64',
  double: 'float64',
  boolean: 'bool',
};

/** Of Go's JSON decoder. `got` is like `array` or `number 1.5`. */
export function unmarshalError(got: string, wanted: string, place?: Place): string {
  return `json: cannot unmarshal ${got} into ${goPlace(place)} of type ${wanted}`;
}

/** Of upstream's converter for unstructured objects, which does not name the field. */
export function conversionError(value: unknown, type: FieldType, place: Place): string {
  const got = goKind(value);
  if (type.kind === 'object') return `cannot restore struct from: ${got}`;
  if (type.kind === 'map') return `cannot restore map from ${got}`;
  if (type.kind !== 'scalar' || type.scalar === 'bytes') return `cannot restore slice from ${got}`;
  const isConvertible = type.scalar === 'string' ? got === 'int64' : type.scalar !== 'boolean' && got === 'float64';
  return isConvertible ? `cannot convert ${got} to ${goTypeAt(type, place)}` : `unrecognized type: ${goType(type)}`;
}

function goKind(value: unknown): string {
  if (typeof value === 'object') return Array.isArray(value) ? 'slice' : 'map';
  if (typeof value === 'bigint' || Number.isInteger(value)) return 'int64';
  return typeof value === 'number' ? 'float64' : jsonKind(value);
}

export function goTypeAt(type: FieldType, { field, parent }: Place): string {
  const named = field ? field.goType : parent?.field?.goType?.split(']')[1];
  return named ?? goType(type);
}

export function jsonKind(value: unknown): string {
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

export function pathTo({ parent, step }: Place): string {
  if (parent === undefined) return String(step);
  const above = pathTo(parent);
  return typeof step === 'number' ? `${above}[${step}]` : join(above, step);
}

/** The innermost field that a value is or stands below: `Go struct field PodSpec.spec.containers`. */
export function goPlace(place: Place | undefined): string {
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
