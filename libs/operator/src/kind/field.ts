import { DeclarationError } from '@orrery/controller';

/** A node of a structural OpenAPI schema. */
export type Schema = Readonly<Record<string, unknown>>;

type Presence = 'required' | 'optional' | 'defaulted';

/** A field of a kind: its schema, with the type that is `Read` from the API and the one that may be `Written`, which may lack defaults. */
export class Field<Read = unknown, Written = Read, Is extends Presence = 'required'> {
  /** Never set; only carries the types. */
  declare readonly types: { readonly read: Read; readonly written: Written };

  constructor(
    /** Its OpenAPI schema in the CRD. */
    readonly schema: Schema,
    /** Whether it is required, optional or defaulted. */
    readonly presence = 'required' as Is,
  ) {}

  /** The same field, which may be left out. */
  optional(): Field<Read, Written, 'optional'> {
    return new Field(this.schema, 'optional');
  }

  /** The API server fills it in, so readers always find a value. */
  default(value: Written): Field<Read, Written, 'defaulted'> {
    return new Field({ ...this.schema, default: value }, 'defaulted');
  }

  /** The text that `kubectl explain` shows. */
  describe(description: string): Field<Read, Written, Is> {
    return this.with({ description });
  }

  /** A CEL rule over `self`, and `oldSelf` in updates, that the API server enforces. */
  rule(rule: string, message?: string): Field<Read, Written, Is> {
    const earlier = (this.schema['x-kubernetes-validations'] ?? []) as object[];
    return this.with({ 'x-kubernetes-validations': [...earlier, { rule, ...(message && { message }) }] });
  }

  /** Any other keywords of the schema. */
  with(keywords: Schema): Field<Read, Written, Is> {
    return new Field({ ...this.schema, ...keywords }, this.presence);
  }
}

export type AnyField = Pick<Field<unknown, unknown, Presence>, 'schema' | 'presence' | 'types'>;
/** The fields of an object, by name. */
export type Fields = Readonly<Record<string, AnyField>>;

type Flat<T> = { [Name in keyof T]: T[Name] } & {};
type Values<F extends Fields, Side extends 'read' | 'written', Absent extends Presence> = Flat<
  { -readonly [Name in keyof F as F[Name]['presence'] extends Absent ? never : Name]: F[Name]['types'][Side] } & {
    -readonly [Name in keyof F as F[Name]['presence'] extends Absent ? Name : never]?: F[Name]['types'][Side];
  }
>;
export type ReadValues<F extends Fields> = Values<F, 'read', 'optional'>;
export type WrittenValues<F extends Fields> = Values<F, 'written', 'optional' | 'defaulted'>;

interface Range {
  readonly minimum?: number;
  readonly maximum?: number;
}

/** Makes the fields of a kind. Each is required unless it says `.optional()` or `.default(…)`. */
export const field = {
  /** A string, optionally with limits. */
  string: (limits?: { minLength?: number; maxLength?: number; pattern?: string; format?: string }) =>
    new Field<string>({ type: 'string', ...limits }),
  /** A whole number, optionally within a range. */
  integer: (limits?: Range) => new Field<number>({ type: 'integer', ...limits }),
  /** A number, optionally within a range. */
  number: (limits?: Range) => new Field<number>({ type: 'number', ...limits }),
  /** True or false. */
  boolean: () => new Field<boolean>({ type: 'boolean' }),
  /** One of these strings. */
  enum: <const Value extends string>(values: readonly Value[]) => new Field<Value>({ type: 'string', enum: values }),
  /** A whole number or a string, such as a port or a percentage. */
  intOrString: () => new Field<number | string>({ 'x-kubernetes-int-or-string': true }),
  /** An object that is stored as it comes, unchecked: `field.json<PodSpec>()`. */
  json: <Value extends object = Record<string, unknown>>() =>
    new Field<Value>({ type: 'object', 'x-kubernetes-preserve-unknown-fields': true }),
  /** With `keys`, items are unique by those fields, and server-side apply merges them one by one. */
  array: <Item extends AnyField>(
    item: Item,
    { keys, ...limits }: { minItems?: number; maxItems?: number; keys?: readonly string[] } = {},
  ) =>
    new Field<Item['types']['read'][], Item['types']['written'][]>({
      type: 'array',
      items: schemaOf('the item of an array', item),
      ...limits,
      ...(keys && { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': keys }),
    }),
  /** Any keys, with values of one type. */
  map: <Value extends AnyField>(value: Value, limits?: { maxProperties?: number }) =>
    new Field<Record<string, Value['types']['read']>, Record<string, Value['types']['written']>>({
      type: 'object',
      additionalProperties: schemaOf('the value of a map', value),
      ...limits,
    }),
  /** An object with these fields. */
  object: <F extends Fields>(fields: F) => new Field<ReadValues<F>, WrittenValues<F>>(objectSchema(fields)),
};

function objectSchema(fields: Fields): Schema {
  const entries = Object.entries(fields);
  const properties = Object.fromEntries(entries.map(([name, one]) => [name, schemaOf(`"${name}"`, one)]));
  const required = entries.filter(([, { presence }]) => presence === 'required').map(([name]) => name);
  return { type: 'object', properties, ...(required.length > 0 && { required }) };
}

function schemaOf(subject: string, candidate: AnyField): Schema {
  if (candidate instanceof Field) return candidate.schema;
  throw new DeclarationError(
    `${subject} is no field: make it with a call such as field.string() or field.object({ … })`,
  );
}
