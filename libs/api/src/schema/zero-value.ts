import { isRecord } from './json-object.ts';
import { type FieldSchema, type FieldType, TypeSchemas } from './type-schemas.ts';

/** What Go holds before anything is set, as upstream writes it: objects with the fields that are always there. A new value each time. */
export function zeroValue(type: FieldType, schemas: TypeSchemas = TypeSchemas.builtIn()): unknown {
  switch (type.kind) {
    case 'object': {
      const { alwaysPresent } = schemas.get(type.typeName);
      return Object.fromEntries(alwaysPresent.map((field) => [field.name, absentValue(field, schemas)]));
    }
    case 'scalar':
      return type.scalar === 'boolean' ? false : type.scalar === 'string' || type.scalar === 'bytes' ? '' : 0;
    case 'intOrString':
      return 0;
    case 'quantity':
      return '0';
    case 'list':
    case 'map':
    case 'time':
    case 'any':
      return null;
    default:
      return type satisfies never;
  }
}

/** What stands in a field that is always present where nobody has set it. */
export function absentValue({ zero, type }: FieldSchema, schemas?: TypeSchemas): unknown {
  return zero === 'null' ? null : zeroValue(type, schemas);
}

/** Empty managed fields are a request to clear them, and an autoscaler's empty policies are not defaulted. */
const keptWhenEmpty: ReadonlySet<string> = new Set(['managedFields', 'policies']);

/** Is the value the same as none to upstream? */
export function isSameAsNone({ name, type, required, zero, alwaysPresent }: FieldSchema, value: unknown): boolean {
  const isPointer = zero === 'kept' || zero === 'null';
  const mayBeNone = !required || (alwaysPresent && type.kind === 'list');
  return mayBeNone && !isPointer && isEmptyValue(type, value) && !keptWhenEmpty.has(name);
}

/** Would Go's encoder take the value for empty? Objects, quantities and the like never are. */
function isEmptyValue(type: FieldType, value: unknown): boolean {
  switch (type.kind) {
    case 'scalar':
      return value === '' || value === 0 || value === false;
    case 'list':
      return Array.isArray(value) && value.length === 0;
    case 'map':
      return isRecord(value) && isFieldless(value);
    default:
      return false;
  }
}

function isFieldless(fields: object): boolean {
  for (const _ in fields) return false;
  return true;
}
