import { type FieldError, invalidValue } from '../../errors/field-error.ts';
import { semanticEqual } from '../../object/semantic-equal.ts';
import { currentTypes } from '../../release/current-release.ts';
import { isRecord } from '../../schema/json-object.ts';
import { asSent } from '../../schema/sent-empty.ts';
import type { FieldSchema, FieldType, ObjectSchema } from '../../schema/type-schemas.ts';
import { zeroValue } from '../../schema/zero-value.ts';
import { internalLayouts } from './internal-layouts.ts';

type Fields = Readonly<Record<string, unknown>>;
type Layout = readonly (readonly [goName: string, field: FieldSchema])[];

/** Unset fields are printed too, so a small request could yield a huge text. Further objects are shown as the API has them. */
const expandedObjectsMax = 2_000;
const layouts = new WeakMap<ObjectSchema, Layout>();

/**
 * A value, or a list of them, as upstream's errors print it: the JSON of its internal Go type, with capitalized names and all unset fields.
 * `type` is like `core.v1.PodSpec` or `meta.v1.LabelSelector`.
 */
export function internalValue(type: string, value: unknown): unknown {
  const one = currentTypes().typeOf(`${type.startsWith('meta.') ? 'apimachinery.pkg.apis' : 'api'}.${type}`);
  return new Conversion().of(Array.isArray(value) ? { kind: 'list', items: one } : one, value ?? null);
}

/** For an immutable field of an object type. */
export function validateImmutableObject(type: string, value: unknown, old: unknown, field: string): FieldError[] {
  return semanticEqual(value, old) ? [] : [invalidValue(field, internalValue(type, value), 'field is immutable')];
}

/** A map as Go prints it. */
export function sortedMap(map: Fields | undefined): Fields | null {
  return map ? Object.fromEntries(Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1))) : null;
}

class Conversion {
  private objectsLeft = expandedObjectsMax;

  of(type: FieldType, value: unknown): unknown {
    if (type.kind === 'list' && Array.isArray(value)) return value.map((item) => this.of(type.items, item));
    if (!isRecord(value) || this.objectsLeft === 0) return value;
    if (type.kind === 'object') return this.ofObject(currentTypes().get(type.typeName), value);
    if (type.kind !== 'map') return value;
    return sortedMap(Object.fromEntries(Object.entries(value).map(([key, item]) => [key, this.of(type.values, item)])));
  }

  private ofObject(schema: ObjectSchema, value: Fields): Fields {
    this.objectsLeft -= 1;
    const result: Record<string, unknown> = {};
    const sent = asSent(value);
    for (const [name, field] of layoutOf(schema)) {
      const given = value[field.name] ?? undefined;
      if (name.startsWith('...')) Object.assign(result, this.of(field.type, given));
      else if (given !== undefined || /^[A-Z]/.test(name))
        result[name] = this.of(field.type, given ?? sent[field.name] ?? unset(field));
    }
    if (schema.typeName === 'api.core.v1.PodSpec')
      result.SecurityContext = Object.assign(hostNamespacesOf(value), result.SecurityContext);
    return result;
  }
}

function unset({ zero, type }: FieldSchema): unknown {
  return zero === 'kept' || zero === 'null' ? null : zeroValue(type, currentTypes());
}

/** Internally, these fields of a pod's spec are in its security context. */
function hostNamespacesOf(spec: Fields): Fields {
  return {
    HostNetwork: spec.hostNetwork ?? false,
    HostPID: spec.hostPID ?? false,
    HostIPC: spec.hostIPC ?? false,
    ShareProcessNamespace: spec.shareProcessNamespace ?? null,
    HostUsers: spec.hostUsers ?? null,
  };
}

function layoutOf(schema: ObjectSchema): Layout {
  return layouts.getOrInsertComputed(schema, () => readLayout(schema));
}

/** Fields that the table does not list, such as those of later releases, come last. */
function readLayout({ typeName, fields }: ObjectSchema): Layout {
  const [group, , type] = typeName.split('.').slice(-3);
  const unlisted = new Map([...fields].map(([name, field]) => [name.toLowerCase(), field]));
  // `serviceAccount` is an alias that only the API has.
  if (type === 'PodSpec')
    for (const name of ['serviceAccount', ...Object.keys(hostNamespacesOf({}))]) unlisted.delete(name.toLowerCase());
  const listed = (internalLayouts[`${group}.${type}`]?.split(' ') ?? []).flatMap((entry): Layout => {
    const [goName = '', name = goName.replace('...', '')] = entry.split(':');
    const field = unlisted.get(name.toLowerCase());
    unlisted.delete(name.toLowerCase());
    return field ? [[goName, field]] : [];
  });
  const capitalized = ({ name }: FieldSchema) => name.charAt(0).toUpperCase() + name.slice(1);
  return [...listed, ...[...unlisted.values()].map((field) => [capitalized(field), field] as const)];
}
