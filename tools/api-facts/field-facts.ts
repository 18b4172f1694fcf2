import { factName, type GoApi, type GoField, type GoType, markerValues, splitGoName } from './go-api.ts';

/** See `FieldSchema` in `libs/api`. */
export interface FieldFact {
  readonly t: string;
  readonly go?: string;
  readonly req?: 1;
  readonly zero?: string;
  readonly def?: unknown;
  readonly enum?: readonly string[];
  readonly list?: string;
  readonly keys?: readonly string[];
  readonly map?: string;
  readonly patch?: string;
  readonly mergeKey?: string;
  /** Feature gates, separated by commas: the field needs all of them. */
  readonly gate?: string;
}

const scalars: Readonly<Record<string, string>> = {
  string: 'string',
  '[]byte': 'string:byte',
  int32: 'integer:int32',
  int64: 'integer:int64',
  float64: 'number:double',
  bool: 'boolean',
};

/** The fields of a struct by JSON name, including those of the structs that it inlines. */
export function jsonFields(api: GoApi, goName: string): Map<string, GoField> {
  const fields = new Map<string, GoField>();
  for (const field of structOf(api, goName)?.fields ?? []) {
    const [name = ''] = field.json.split(',');
    if (name === '' && field.name === '') for (const entry of jsonFields(api, field.type)) fields.set(...entry);
    else if (name !== '' && name !== '-') fields.set(name, field);
  }
  return fields;
}

export function fieldFact(api: GoApi, field: GoField): FieldFact {
  const marker = (name: string) => markerValues(field, name)[0];
  const omitsEmpty = field.json.split(',').includes('omitempty');
  const isOptional = marker('required') === undefined && (marker('optional') !== undefined || omitsEmpty);
  const keys = markerValues(field, 'listMapKey');
  const fact = {
    t: factName(resolvedType(api, field.type)),
    go: definedTypeOf(api, field.type),
    req: isOptional ? undefined : 1,
    zero: zeroFormOf(api, field, omitsEmpty),
    def: defaultOf(api, field) || undefined,
    enum: enumOf(api, field.type),
    list: marker('listType'),
    keys: keys.length > 0 ? keys : undefined,
    map: marker('mapType') ?? marker('structType'),
    patch: marker('patchStrategy'),
    mergeKey: marker('patchMergeKey'),
    gate: markerValues(field, 'featureGate').join() || undefined,
  };
  return JSON.parse(JSON.stringify(fact)) as FieldFact;
}

/** Without pointers, and with the structs and scalars that named types are defined as. */
export function resolvedType(api: GoApi, type: string): string {
  const scalar = scalars[type];
  if (scalar !== undefined) return scalar;
  if (type.startsWith('*')) return resolvedType(api, type.slice(1));
  if (type.startsWith('[]')) return `[]${resolvedType(api, type.slice(2))}`;
  if (type.startsWith('map<')) return `map<${resolvedType(api, type.slice(4, -1))}>`;
  const declared = api.types[type];
  if (declared === undefined) throw new Error(`${type} is in no package that go-api.ts lists`);
  return structOf(api, type) && !declared.isAlias ? type : resolvedType(api, declared.type);
}

/** As Go prints it (`[]v1.Capability`), for a type that has a name which `resolvedType` loses. */
function definedTypeOf(api: GoApi, type: string): string | undefined {
  const [goName = ''] = /k8s\.io[^>]*/.exec(type) ?? [];
  const declared = api.types[goName];
  if (declared === undefined || structOf(api, goName)) return undefined;
  if (declared.isAlias) return definedTypeOf(api, type.replace(goName, declared.type));
  return type.replace(/\*|k8s\.io.*\/|>/g, '').replace('map<', 'map[string]');
}

/** The constants of a type that is marked as an enum, also for a list or map of it. */
function enumOf(api: GoApi, type: string): readonly string[] | undefined {
  const [goName = ''] = /k8s\.io[^>]*/.exec(type) ?? [];
  const declared = api.types[goName];
  if (declared === undefined) return undefined;
  if (declared.isAlias) return enumOf(api, declared.type);
  const isEnum = declared.markers.includes('enum') || declared.markers.includes('k8s:enum');
  return isEnum ? [...new Set(api.values[goName])].sort() : undefined;
}

function structOf(api: GoApi, goName: string): GoType | undefined {
  const declared = api.types[goName];
  return declared === undefined || declared.type === 'struct' ? declared : structOf(api, declared.type);
}

function zeroFormOf(api: GoApi, { type, json }: GoField, omitsEmpty: boolean): string | undefined {
  if (type.startsWith('*')) return omitsEmpty ? 'kept' : 'null';
  if (json.split(',').includes('omitzero')) return undefined;
  return !omitsEmpty || structOf(api, type) ? 'written' : undefined;
}

function defaultOf({ constants }: GoApi, field: GoField): unknown {
  const [text] = markerValues(field, 'default');
  if (text === undefined) return undefined;
  const [, constant] = /^ref\((.*)\)$/.exec(text) ?? [];
  if (constant === undefined) return JSON.parse(text);
  return constants[`${splitGoName(field.type.replace('*', '')).importPath}.${constant}`];
}
