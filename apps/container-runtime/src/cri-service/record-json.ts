/** The first release wrote these without their tag where it ran all services in one process. Its containers outlive an upgrade. */
const int64Fields: ReadonlySet<string> = new Set([
  ...['createdAt', 'startedAt', 'finishedAt', 'value', 'limit', 'oomScoreAdj'],
  ...['cpuPeriod', 'cpuQuota', 'cpuShares', 'memoryLimitInBytes', 'memorySwapLimitInBytes'],
]);

/** Records as JSON text: 64-bit numbers and bytes, which JSON does not have, become tagged objects. */
export function encodeRecord(record: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(record, tagged));
}

/** Looks at the value itself: a replacer is handed what `toJSON` has made of it, which others in this process may have defined. */
function tagged(this: Readonly<Record<string, unknown>>, key: string, json: unknown): unknown {
  const value = this[key];
  if (typeof value === 'bigint') return { $int64: value.toString() };
  if (value instanceof Uint8Array) return { $bytes: Buffer.from(value).toString('base64') };
  return json;
}

/** The record, or `undefined` where the text is none. */
export function decodeRecord<T>(bytes: Uint8Array): T | undefined {
  try {
    return JSON.parse(new TextDecoder().decode(bytes), untagged) as T;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function untagged(this: object, key: string, value: unknown, context?: { readonly source?: string }): unknown {
  if (typeof value === 'number' && int64Fields.has(key)) return BigInt(context?.source ?? value);
  // Those of the container's user are plain numbers.
  if (key === 'supplementalGroups' && Array.isArray(value) && !('gid' in this)) return value.map(BigInt);
  if (typeof value !== 'object' || value === null) return value;
  if ('$int64' in value && typeof value.$int64 === 'string') return BigInt(value.$int64);
  if ('$bytes' in value && typeof value.$bytes === 'string') return new Uint8Array(Buffer.from(value.$bytes, 'base64'));
  return value;
}
