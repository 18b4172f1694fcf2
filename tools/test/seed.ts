/** Sets `ORRERY_TEST_SEED` for this process and its children, unless it is set. Tests without a seed of their own read it. */
export function provideSeed(): string {
  process.env.ORRERY_TEST_SEED ??= '1';
  const seed = process.env.ORRERY_TEST_SEED;
  if (!/^\d{1,9}$/.test(seed)) throw new Error(`ORRERY_TEST_SEED must be a number of up to nine digits, not "${seed}"`);
  return seed;
}
