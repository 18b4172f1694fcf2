import { isRecord } from '../schema/json-object.ts';
import type { FieldType } from '../schema/type-schemas.ts';
import type { KubernetesRelease } from './kubernetes-release.ts';

/**
 * `value` without the fields that `release` lacks or has disabled. A component that sent them would get warnings, and would never find its status
 * up to date.
 */
export function keptFields<T>(release: KubernetesRelease, typeName: string, value: T): T {
  return kept(release, { kind: 'object', typeName }, value) as T;
}

function kept(release: KubernetesRelease, type: FieldType, value: unknown): unknown {
  if (type.kind === 'list' && Array.isArray(value)) return value.map((item) => kept(release, type.items, item));
  if (type.kind !== 'object' || !isRecord(value)) return value;
  const { fields } = release.types.get(type.typeName);
  const result: Record<string, unknown> = {};
  for (const name in value) {
    const field = fields.get(name);
    if (field && release.disabledGate(field.gate) === undefined) result[name] = kept(release, field.type, value[name]);
  }
  return result;
}
