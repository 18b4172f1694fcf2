import { goJson } from '../errors/go-json.ts';
import { WireSchemas } from '../protobuf/wire-schema.ts';
import { isRecord } from '../schema/json-object.ts';
import { floatPathLengthMax } from '../schema/parse-json-strict.ts';
import { type FieldType, TypeSchemas } from '../schema/type-schemas.ts';

/** The keys of the objects that Go does not hold as maps, which it sorts. */
export type KeyOrders = Map<unknown, readonly string[]>;

/** For the structs in a value of a built-in type. `''`: a custom resource, which has none. */
export function structOrders(typeName: string, value: unknown, types = TypeSchemas.builtIn()): KeyOrders {
  const orders: KeyOrders = new Map();
  const visit = (type: FieldType | undefined, part: unknown): void => {
    if (type?.kind === 'any') keepWrittenOrder(orders, part);
    else if (type?.kind === 'list' && Array.isArray(part)) for (const item of part) visit(type.items, item);
    else if (type?.kind === 'map' && isRecord(part)) for (const item of Object.values(part)) visit(type.values, item);
    else if (type?.kind === 'object' && isRecord(part)) {
      const names = declaredNames(type.typeName);
      const keys = Object.keys(part).sort((a, b) => names.indexOf(a) - names.indexOf(b));
      orders.set(part, keys);
      for (const key of keys) visit(types.get(type.typeName).fields.get(key)?.type, part[key]);
    }
  };
  if (typeName !== '') visit(types.typeOf(typeName), value);
  return orders;
}

/** For JSON that Go passes on unparsed. */
export function keepWrittenOrder(orders: KeyOrders, value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  if (isRecord(value)) orders.set(value, Object.keys(value));
  for (const child of Object.values(value)) keepWrittenOrder(orders, child);
}

export function copyOrders(orders: KeyOrders, source: unknown, copy: unknown): void {
  if (typeof source !== 'object' || source === null) return;
  const keys = orders.get(source);
  if (keys) orders.set(copy, keys);
  for (const [key, child] of Object.entries(source)) copyOrders(orders, child, (copy as Record<string, unknown>)[key]);
}

/** JSON as Go writes it. `literals`: numbers as the client wrote them, by path. */
export function encodeInOrder(value: unknown, orders?: KeyOrders, literals?: ReadonlyMap<string, string>): string {
  const encode = (part: unknown, path: string): string => {
    if (Array.isArray(part)) return `[${part.map((item, index) => encode(item, `${path}[${index}]`)).join(',')}]`;
    if (typeof part === 'number' && path.length <= floatPathLengthMax) return literals?.get(path) ?? String(part);
    if (!isRecord(part)) return goJson(part ?? null);
    const keys = (orders?.get(part) ?? Object.keys(part).sort()).filter((key) => part[key] !== undefined);
    return `{${keys.map((key) => `${goJson(key)}:${encode(part[key], path === '' ? key : `${path}.${key}`)}`).join(',')}}`;
  };
  return encode(value, '');
}

const namesByType = new Map<string, readonly string[]>();

function declaredNames(typeName: string): readonly string[] {
  return namesByType.getOrInsertComputed(typeName, () => {
    const names = WireSchemas.builtIn().fieldNames(typeName);
    return names[0] === 'metadata' ? ['kind', 'apiVersion', ...names] : names;
  });
}
