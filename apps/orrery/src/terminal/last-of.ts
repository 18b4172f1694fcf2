/** The last `count` items; no more than twice as many are held at a time. */
export async function lastOf<T>(items: AsyncIterable<T>, count: number): Promise<T[]> {
  const kept: T[] = [];
  for await (const item of items) {
    if (kept.push(item) > 2 * count) kept.splice(0, kept.length - count);
  }
  return kept.slice(-count);
}
