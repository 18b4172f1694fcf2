/** The patterns that cover a name or another pattern, the most specific first: `a.b.c`, `*.b.c`, `*.c` and the empty one. */
export function patternsOf(hostname: string): string[] {
  const patterns = [hostname];
  for (let dot = hostname.indexOf('.', 1); dot > 0; dot = hostname.indexOf('.', dot + 1))
    patterns.push(`*${hostname.slice(dot)}`);
  patterns.push('');
  return patterns;
}

/** The pattern of the names that both cover; `undefined` where there are none. */
export function intersection(one: string, other: string): string | undefined {
  if (patternsOf(one).includes(other)) return one;
  return patternsOf(other).includes(one) ? other : undefined;
}

/** The value of the first of `patterns` that has one. */
export function mostSpecific<T>(values: ReadonlyMap<string, T>, patterns: readonly string[]): T | undefined {
  for (const pattern of patterns) if (values.has(pattern)) return values.get(pattern);
  return undefined;
}
