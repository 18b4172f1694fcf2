import type { ApiObject } from '../resource/resource-type.ts';

/** An object of any kind, when the generic registry has to touch a field of it. */
export type JsonObject = ApiObject & {
  /** The desired state, untyped. */
  spec?: Record<string, unknown>;
  /** The observed state, untyped. */
  status?: Record<string, unknown>;
};

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
