import type { FieldSchema, FieldType } from '@orrery/api';
import { valueAt } from '../../run/json-path.ts';
import { release, type Sample } from './samples.ts';

export type Step = string | number;

/** A field, list item or map value that a sample has or could have. */
export interface Site {
  readonly parent?: Site;
  readonly path: readonly Step[];
  readonly type: FieldType;
  /** `api.core.v1.Container.ports`; `[]` is appended for items and values. */
  readonly id: string;
  readonly field?: FieldSchema;
  /** `undefined` where the sample has none. */
  readonly value: unknown;
  /** How many steps of the path the sample lacks. */
  readonly absentSteps: number;
}

export function sitesOf({ resource: { typeName }, object }: Sample): Site[] {
  const sites: Site[] = [];
  const visit = (parent: Site) => {
    for (const site of childrenOf(parent)) {
      sites.push(site);
      if (site.absentSteps === 0 || !isRecursive(site)) visit(site);
    }
  };
  visit({ path: [], type: { kind: 'object', typeName }, id: typeName, value: object, absentSteps: 0 });
  return sites;
}

function childrenOf(parent: Site): Site[] {
  const child = (step: Step, type: FieldType, id = `${parent.id}[]`, field?: FieldSchema): Site => {
    const value = valueAt(parent.value, step) ?? undefined;
    const absentSteps = value === undefined ? parent.absentSteps + 1 : 0;
    return { parent, path: [...parent.path, step], type, id, field, value, absentSteps };
  };
  const keysOr = (absent: string) => {
    const keys = Object.keys(parent.value ?? {});
    return keys.length > 0 ? keys : [absent];
  };
  const { type } = parent;
  if (type.kind === 'list') return keysOr('0').map((index) => child(Number(index), type.items));
  if (type.kind === 'map') return keysOr(usualKey(type.values)).map((key) => child(key, type.values));
  if (type.kind !== 'object') return [];
  return fieldsOf(type.typeName).map((field) => child(field.name, field.type, `${type.typeName}.${field.name}`, field));
}

export function fieldsOf(typeName: string): FieldSchema[] {
  return [...release.types.get(typeName).fields.values()];
}

export function usualKey(values: FieldType): string {
  return values.kind === 'quantity' ? 'cpu' : 'tier';
}

/** From the top-level field down to the site. */
export function lineageOf(site: Site): Site[] {
  return site.parent ? [...lineageOf(site.parent), site] : [];
}

function isRecursive({ type, parent }: Site): boolean {
  if (type.kind !== 'object' || !parent) return false;
  return lineageOf(parent).some((above) => above.type.kind === 'object' && above.type.typeName === type.typeName);
}
