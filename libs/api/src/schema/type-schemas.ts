import { invariant } from '@orrery/runtime';
import { typeNamesByKind, typeTexts } from '../generated/types-table.ts';
import {
  existsIn,
  factIn,
  type KubernetesVersion,
  nearestIn,
  typedVersion,
  type Versioned,
} from '../version/versioned-fact.ts';

/** The type of a field, a list's items or a map's values. */
export type FieldType =
  | { readonly kind: 'object'; readonly typeName: string }
  | { readonly kind: 'list'; readonly items: FieldType }
  | { readonly kind: 'map'; readonly values: FieldType }
  | { readonly kind: 'scalar'; readonly scalar: ScalarType }
  | { readonly kind: 'intOrString' }
  | { readonly kind: 'quantity' }
  /** `micro`: with microseconds. */
  | { readonly kind: 'time'; readonly micro: boolean }
  /** Free JSON that the API neither checks nor prunes; `typeName` is its type of upstream. */
  | { readonly kind: 'any'; readonly typeName: string };

/** `bytes` is base64 text. */
export type ScalarType = 'string' | 'bytes' | 'int32' | 'int64' | 'double' | 'boolean';

export type ListType = 'atomic' | 'map' | 'set';

/**
 * What becomes of a field's zero value (`false`, 0, `''`, an empty list, map or object) when upstream's types have held it:
 * - `omitted`: it is the same as none;
 * - `kept`: a pointer to it, so that none and zero are two things;
 * - `null`: the same, and none is written as `null`;
 * - `written`: a value that is always there; empty lists and maps, times and free JSON as `null`.
 */
export type ZeroForm = 'omitted' | 'kept' | 'null' | 'written';

/** One field of a type. */
export interface FieldSchema {
  readonly name: string;
  readonly type: FieldType;
  /** Where upstream's type is a named string, list or map, or holds one: `[]v1.Capability`. */
  readonly goType?: string | undefined;
  /** As in `typedVersion`: upstream often corrects the marker without changing what it accepts. */
  readonly required: boolean;
  /** As the OpenAPI document of this version says. */
  readonly listedAsRequired?: boolean;
  /** The feature gates that the field needs, separated by commas. */
  readonly gate?: string | undefined;
  readonly zero: ZeroForm;
  /** There even where nobody names it, with its zero value or `null`. */
  readonly alwaysPresent: boolean;
  /** As OpenAPI shows it; `undefined` where there is none. Defaulting itself is `applyDefaults`. */
  readonly defaultValue: unknown;
  /** The values that OpenAPI lists for a string, or for the strings of a list or map. */
  readonly enum?: readonly string[] | undefined;
  /** How server-side apply merges the list. */
  readonly listType: ListType | undefined;
  readonly listMapKeys: readonly string[];
  readonly mapType: 'granular' | 'atomic' | undefined;
  /** How strategic merge patch treats the field: `merge`, `replace`, `retainKeys`. */
  readonly patchStrategies: readonly string[];
  /** Key that strategic merge patch merges the list's items by. */
  readonly mergeKey: string | undefined;
}

/** One of several fields that exclude each other. */
export interface UnionSchema {
  readonly discriminator?: string;
  readonly 'fields-to-discriminateBy'?: Readonly<Record<string, string>>;
}

/** A type with fields. */
export interface ObjectSchema {
  readonly typeName: string;
  readonly fields: ReadonlyMap<string, FieldSchema>;
  /** `atomic` types are replaced as a whole by server-side apply. */
  readonly mapType: 'granular' | 'atomic' | undefined;
  /** `group/version/kind` of the kinds that this type is, for the few types that are kinds. */
  readonly kinds: readonly string[];
  readonly unions: readonly UnionSchema[];
  readonly alwaysPresent: readonly FieldSchema[];
  /** Fields that only earlier Kubernetes versions have; objects stored before an upgrade may still hold them. */
  readonly removedFields?: readonly string[];
}

interface FieldFact {
  t: string;
  go?: string;
  req?: 1;
  zero?: Exclude<ZeroForm, 'omitted'>;
  def?: unknown;
  enum?: string[];
  list?: ListType;
  keys?: string[];
  map?: 'granular' | 'atomic';
  patch?: string;
  mergeKey?: string;
  gate?: string;
}

interface TypeFact {
  type?: string;
  gvk?: string[];
  mapType?: 'granular' | 'atomic';
  fields?: Record<string, Versioned<FieldFact>>;
  unions?: UnionSchema[];
}

const scalars: Readonly<Record<string, ScalarType>> = {
  string: 'string',
  'string:byte': 'bytes',
  'integer:int32': 'int32',
  'integer:int64': 'int64',
  'number:double': 'double',
  boolean: 'boolean',
};

const specialTypes: Readonly<Record<string, FieldType>> = {
  'apimachinery.pkg.api.resource.Quantity': { kind: 'quantity' },
  'apimachinery.pkg.util.intstr.IntOrString': { kind: 'intOrString' },
  'apimachinery.pkg.apis.meta.v1.Time': { kind: 'time', micro: false },
  'apimachinery.pkg.apis.meta.v1.MicroTime': { kind: 'time', micro: true },
};

const freeTypes: ReadonlySet<string> = new Set([
  'apimachinery.pkg.apis.meta.v1.FieldsV1',
  'apimachinery.pkg.apis.meta.v1.Patch',
  'apimachinery.pkg.runtime.RawExtension',
  'apiextensions-apiserver.pkg.apis.apiextensions.v1.JSON',
  'apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrArray',
  'apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrBool',
  'apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrStringArray',
]);

/** Required lists and pointers that validation does not require. */
const validWhenNull: ReadonlySet<string> = new Set([
  'api.batch.v1.PodFailurePolicy.rules',
  'api.core.v1.LimitRangeSpec.limits',
  'api.core.v1.ScaleIOPersistentVolumeSource.secretRef',
  'api.core.v1.ScaleIOVolumeSource.secretRef',
  'api.storage.v1.CSINodeSpec.drivers',
]);

/** All types of the API by name (`api.core.v1.Pod`). A type is read on first use. */
export class TypeSchemas {
  private static readonly byVersion = new Map<KubernetesVersion, TypeSchemas>();
  private readonly read = new Map<string, ObjectSchema>();

  private constructor(
    /** The JSON of each `TypeFact`. */
    private readonly texts: Readonly<Record<string, string>>,
    private readonly kinds: Readonly<Record<string, string>> = {},
    private readonly version = typedVersion,
  ) {}

  /** The types of `typedVersion`. */
  static builtIn(): TypeSchemas {
    return TypeSchemas.ofVersion(typedVersion);
  }

  /** A type that `version` lacks is not among the `names`, but can be read, as in the closest version that has it: objects may be stored as one. */
  static ofVersion(version: KubernetesVersion): TypeSchemas {
    const known = TypeSchemas.byVersion.get(version);
    if (known) return known;
    const schemas = new TypeSchemas(typeTexts, typeNamesByKind, version);
    TypeSchemas.byVersion.set(version, schemas);
    return schemas;
  }

  /** Types of other groups: their fields with the type as the facts write it; `*` before it: held by a pointer; ` as ` and Go's name may follow. */
  static of(types: Readonly<Record<string, Readonly<Record<string, string>>>>): TypeSchemas {
    const texts = Object.entries(types).map(([typeName, fields]): [string, string] => {
      const read = Object.entries(fields).map(([name, text]): [string, FieldFact] => {
        const [t = '', go] = text.split(' as ');
        return [name, t.startsWith('*') ? { t: t.slice(1), go, zero: 'kept' } : { t, go }];
      });
      return [typeName, JSON.stringify({ fields: Object.fromEntries(read) })];
    });
    return new TypeSchemas(Object.fromEntries(texts));
  }

  /** Fails for a name that is no type with fields: names come from the tables, never from users. */
  get(typeName: string): ObjectSchema {
    const known = this.read.get(typeName);
    if (known) return known;
    const text = this.texts[typeName];
    invariant(text, `unknown type ${typeName}`);
    const fact = factIn(JSON.parse(text) as Versioned<TypeFact>, this.version);
    const version = nearestIn(fact, this.version);
    const fields = Object.entries(fact.fields ?? {})
      .filter(([, field]) => existsIn(field, version))
      .map(([name, field]) => fieldSchema(typeName, name, field, version));
    const schema: ObjectSchema = {
      typeName,
      fields: new Map(fields.map((field) => [field.name, field])),
      alwaysPresent: fields.filter((field) => field.alwaysPresent),
      removedFields: Object.entries(fact.fields ?? {}).flatMap(([name, { until }]) =>
        existsIn({ until }, version) ? [] : name,
      ),
      mapType: fact.mapType,
      kinds: fact.gvk ?? [],
      unions: fact.unions ?? [],
    };
    this.read.set(typeName, schema);
    return schema;
  }

  has(typeName: string): boolean {
    return typeName in this.texts;
  }

  /** The type behind a name: an object, or one of those with a form of their own (quantity, time, free JSON). */
  typeOf(typeName: string): FieldType {
    return namedType(typeName);
  }

  /** Name of the type of each kind of any version, by `group/version/kind`. */
  namesByKind(): ReadonlyMap<string, string> {
    return new Map(Object.entries(this.kinds));
  }

  names(): readonly string[] {
    return Object.entries(this.texts).flatMap(([name, text]) => (existsIn(JSON.parse(text), this.version) ? name : []));
  }
}

function fieldSchema(
  typeName: string,
  name: string,
  history: Versioned<FieldFact>,
  version: KubernetesVersion,
): FieldSchema {
  const fact = factIn(history, version);
  const type = parseType(fact.t);
  const required = factIn(history, typedVersion).req === 1;
  const zero = fact.zero ?? 'omitted';
  return {
    name,
    type,
    goType: fact.go,
    required,
    listedAsRequired: fact.req === 1,
    gate: fact.gate,
    zero,
    alwaysPresent: isAlwaysPresent(type, required, zero) || validWhenNull.has(`${typeName}.${name}`),
    defaultValue: fact.def,
    enum: fact.enum,
    listType: fact.list,
    listMapKeys: fact.keys ?? [],
    mapType: fact.map,
    patchStrategies: fact.patch?.split(',') ?? [],
    mergeKey: fact.mergeKey,
  };
}

/** Required lists, maps and pointers are missed instead, where nobody names them. */
function isAlwaysPresent(type: FieldType, required: boolean, zero: ZeroForm): boolean {
  if (!required) return zero === 'written' || zero === 'null';
  const canBeNone = type.kind === 'list' || type.kind === 'map' || (type.kind === 'scalar' && type.scalar === 'bytes');
  return (zero === 'written' || zero === 'omitted') && !canBeNone;
}

function parseType(text: string): FieldType {
  if (text.startsWith('[]')) return { kind: 'list', items: parseType(text.slice(2)) };
  const map = /^map<(.*)>$/.exec(text);
  if (map) return { kind: 'map', values: parseType(map[1] ?? '') };
  const scalar = scalars[text];
  return scalar ? { kind: 'scalar', scalar } : namedType(text);
}

function namedType(typeName: string): FieldType {
  const special = specialTypes[typeName];
  if (special) return special;
  return freeTypes.has(typeName) ? { kind: 'any', typeName } : { kind: 'object', typeName };
}
