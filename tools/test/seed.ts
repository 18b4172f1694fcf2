import { createHash } from 'node:crypto';
import { checkout } from '../bundle/destination.ts';
import { sourceCommit } from '../bundle/source-commit.ts';

const seedMax = 1_000_000;

/** Each commit tries other inputs, and always the same ones. */
export function seedOf(commit: string): number {
  return 1 + (createHash('sha256').update(commit).digest().readUInt32BE() % seedMax);
}

/** Sets `ORRERY_TEST_SEED` for this process and its children, unless it is set. Tests without a seed of their own read it. */
export function provideSeed(): string {
  process.env.ORRERY_TEST_SEED ??= String(seedOf(sourceCommit(checkout.folder).replace('-dirty', '')));
  const seed = process.env.ORRERY_TEST_SEED;
  if (!/^\d{1,9}$/.test(seed)) throw new Error(`ORRERY_TEST_SEED must be a number of up to nine digits, not "${seed}"`);
  return seed;
}
