import type { ApiObject } from '../resource/resource-type.ts';
import { type FieldType, TypeSchemas } from '../schema/type-schemas.ts';

/**
 * What upstream's Go type holds before anybody sets a field: those values count as there already, so that creating an object gives nobody
 * `spec` itself, but `spec.replicas`. Only what is not below a list, map or pointer is in it.
 */
export function emptyObject(typeName: string, types = TypeSchemas.builtIn()): ApiObject {
  return emptyStruct(typeName, types) as unknown as ApiObject;
}

function emptyStruct(typeName: string, types: TypeSchemas): Readonly<Record<string, unknown>> {
  const struct: Record<string, unknown> = {};
  for (const { name, type, alwaysPresent, zero } of types.get(typeName).fields.values()) {
    if (type.kind === 'object' && zero === 'written') struct[name] = emptyStruct(type.typeName, types);
    else if (zero === 'null') struct[name] = null;
    else if (alwaysPresent || zero === 'written') struct[name] = zeroOf(type);
  }
  return struct;
}

/** Go's zero value of a field that is always written. */
function zeroOf(type: FieldType): unknown {
  if (type.kind !== 'scalar') return null;
  if (type.scalar === 'boolean') return false;
  return type.scalar === 'string' ? '' : type.scalar === 'bytes' ? null : 0;
}
