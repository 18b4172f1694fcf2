import { isRecord } from '@orrery/api/objects';
/** JSON with sorted keys and without empty objects: equal texts for what means the same. */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(canonical(value));
}

/** Equal but for the order of keys, and for fields that are empty in one and absent in the other. */
export function meansTheSame(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (Array.isArray(a) || Array.isArray(b)) {
    return (
      Array.isArray(a) && Array.isArray(b) && a.length === b.length && a.every((item, at) => meansTheSame(item, b[at]))
    );
  }
  if (!isRecord(a) || !isRecord(b)) return false;
  for (const key in a) {
    if (!meansTheSame(a[key], b[key]) && !(isEmpty(a[key]) && isEmpty(b[key]))) return false;
  }
  for (const key in b) if (!(key in a) && !isEmpty(b[key])) return false;
  return true;
}

function canonical(value: unknown): unknown {
  if (value === null || typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map(canonical);
  const members = value as Readonly<Record<string, unknown>>;
  const sorted: Record<string, unknown> = {};
  for (const key of Object.keys(members).sort()) {
    const member = members[key];
    if (!isEmpty(member)) sorted[key] = canonical(member);
  }
  return sorted;
}

function isEmpty(value: unknown): boolean {
  if (value === undefined || value === null || value === '') return true;
  return typeof value === 'object' && Object.keys(value).length === 0;
}
