import { isRawJson } from './api-connection.ts';

export type JsonRecord = Record<string, unknown>;

export function isRecord(value: unknown): value is JsonRecord {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !isRawJson(value);
}

/** `undefined` where the path leads nowhere. */
export function valueAt(value: unknown, ...path: readonly (string | number)[]): unknown {
  return path.reduce((holder, key) => (holder as JsonRecord | null | undefined)?.[key], value);
}
