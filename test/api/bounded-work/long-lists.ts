import { type FieldType, type ResourceInfo, ResourceTable, TypeSchemas } from '@orrery/api/objects';
import { times } from './costly-requests.ts';

const schemas = TypeSchemas.builtIn();

/** Structs of a kind whose lists and maps are made long together. */
export interface LongLists {
  readonly title: string;
  readonly info: ResourceInfo;
  /** The field names that lead to each struct. */
  readonly paths: readonly (readonly string[])[];
}

/** Each struct of the built-in kinds that has a list or map, in the first kind that holds it; and spec and status of each kind together. */
export function allLongLists(): LongLists[] {
  const kinds = ResourceTable.builtIn()
    .all()
    .filter(
      ({ verbs, typeName, version, storage }) => verbs.includes('update') && typeName && version === storage.version,
    )
    .sort((a, b) => Number(b.kind === 'Pod') - Number(a.kind === 'Pod'));
  const seen = new Set<string>();
  return kinds.flatMap((info) => [
    ...structsBelow(info.typeName, [], seen).map((path) => ({
      title: [info.kind, ...path].join('.'),
      info,
      paths: [path],
    })),
    ...(schemas.get(info.typeName).fields.has('status')
      ? [{ title: `${info.kind} spec and status`, info, paths: [['spec'], ['status']] }]
      : []),
  ]);
}

function structsBelow(typeName: string, path: readonly string[], seen: Set<string>): (readonly string[])[] {
  if (seen.has(typeName)) return [];
  seen.add(typeName);
  const fields = [...schemas.get(typeName).fields.values()];
  const below = fields.flatMap(({ name, type }) => {
    const inner = type.kind === 'list' ? type.items : type;
    return inner.kind === 'object' ? structsBelow(inner.typeName, [...path, name], seen) : [];
  });
  return fields.some(({ type }) => type.kind === 'list' || type.kind === 'map') ? [path, ...below] : below;
}

/** An object that has the right types and need not be valid. The strings and numbers of item `i` are made of `numberOf(i)`. */
export function withLongLists({ info, paths }: LongLists, length: number, numberOf: (index: number) => number): object {
  const filled = (type: FieldType, paths: LongLists['paths'], number: number, isLong = false): unknown => {
    switch (type.kind) {
      case 'object': {
        const isEnd = paths.some((path) => path.length === 0);
        const fields = [...schemas.get(type.typeName).fields.values()].flatMap(({ name, type }) => {
          const below = paths.filter(([first]) => first === name).map(([, ...rest]) => rest);
          const isWanted =
            type.kind === 'object' ? below.length > 0 : isEnd || below.length > 0 || type.kind === 'scalar';
          return isWanted ? [[name, filled(type, below, number, isEnd)]] : [];
        });
        return Object.fromEntries(fields);
      }
      case 'list':
        return times(isLong ? length : 1, (i) => filled(type.items, paths, numberOf(i)));
      case 'map':
        return Object.fromEntries(times(length, (i) => [`n${numberOf(i)}`, filled(type.values, [], numberOf(i))]));
      case 'scalar':
        return { string: `n${number}`, bytes: '', boolean: undefined, int32: number, int64: number, double: number }[
          type.scalar
        ];
      case 'quantity':
        return '1';
      default:
        return undefined;
    }
  };
  return JSON.parse(JSON.stringify(filled({ kind: 'object', typeName: info.typeName }, paths, 1)));
}
