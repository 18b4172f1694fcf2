import { isRecord } from '../schema/json-object.ts';
import type { FieldSchema, FieldType } from '../schema/type-schemas.ts';
import type { KubernetesRelease } from './kubernetes-release.ts';

/** A field that is set although its feature gate is off. */
export interface DisabledField {
  /** `spec.containers[0].lifecycle.stopSignal`. */
  readonly path: string;
  readonly gate: string;
  readonly owner: Record<string, unknown>;
  readonly name: string;
}

/** Removes the fields whose gates are off. As upstream, an update keeps those of a gate that the old object already uses. Changes `object`. */
export function dropDisabledFields(release: KubernetesRelease, typeName: string, object: object, old?: object): void {
  const found = disabledFields(release, typeName, object);
  if (found.length === 0) return;
  const inUse = new Set(disabledFields(release, typeName, old).map(({ gate }) => gate));
  // The rules of claims drop the whole reference, or nothing.
  inUse.add('CrossNamespaceVolumeDataSource');
  for (const { owner, name, gate } of found) if (!inUse.has(gate)) delete owner[name];
}

export function disabledFields(release: KubernetesRelease, typeName: string, object: unknown): DisabledField[] {
  if (typeName === '') return [];
  const finder = finders.getOrInsertComputed(release, () => new DisabledFieldFinder(release));
  const found: DisabledField[] = [];
  finder.collect({ kind: 'object', typeName }, object, '', found);
  return found;
}

const finders = new WeakMap<KubernetesRelease, DisabledFieldFinder>();

/** A field that is disabled, or with `gate` undefined, one that can contain such a field. */
type Lead = Pick<FieldSchema, 'name' | 'type' | 'gate'>;

class DisabledFieldFinder {
  private readonly leads = new Map<string, readonly Lead[]>();

  constructor(private readonly release: KubernetesRelease) {}

  collect(type: FieldType, value: unknown, path: string, found: DisabledField[]): void {
    if (typeof value !== 'object' || value === null) return;
    const items = itemTypeOf(type);
    if (items) for (const [key, item] of Object.entries(value)) this.collect(items, item, `${path}[${key}]`, found);
    else if (isRecord(value)) this.collectFields(type, value, path === '' ? '' : `${path}.`, found);
  }

  private collectFields(of: FieldType, owner: Record<string, unknown>, prefix: string, found: DisabledField[]): void {
    for (const { name, type, gate } of this.leadsOf(of)) {
      if (owner[name] === undefined || owner[name] === null) continue;
      if (gate === undefined) this.collect(type, owner[name], prefix + name, found);
      else found.push({ path: prefix + name, gate, owner, name });
    }
  }

  private leadsOf(type: FieldType): readonly Lead[] {
    const items = itemTypeOf(type);
    if (type.kind !== 'object') return items ? this.leadsOf(items) : [];
    const known = this.leads.get(type.typeName);
    if (known !== undefined) return known;
    // Ends the recursion of JSONSchemaProps, the only type that contains itself. It has no field that can be disabled.
    this.leads.set(type.typeName, []);
    const leads = [...this.release.types.get(type.typeName).fields.values()]
      .filter(({ name }) => !isOverlooked(`${type.typeName}.${name}`, this.release))
      .map((field) => ({ name: field.name, type: field.type, gate: this.release.disabledGate(field.gate) }))
      .filter((field) => field.gate !== undefined || this.leadsOf(field.type).length > 0);
    this.leads.set(type.typeName, leads);
    return leads;
  }
}

/** Upstream stores these, and all below them, even with the gate off. */
function isOverlooked(field: string, release: KubernetesRelease): boolean {
  if (/^api\.resource\..*\.tolerations$/.test(field)) return !release.has('claimsDropDisabledTolerations');
  if (field.endsWith('.distinctAttribute')) return !release.has('claimsDropDisabledTolerations');
  return /\.(volumeClaimTemplates?|ContainerStatus\.stopSignal)$/.test(field);
}

function itemTypeOf(type: FieldType): FieldType | undefined {
  return type.kind === 'list' ? type.items : type.kind === 'map' ? type.values : undefined;
}
