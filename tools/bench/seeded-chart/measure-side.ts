import { mkdtempDisposableSync } from 'node:fs';
import { join } from 'node:path';
import { runContained } from '../cluster/run-contained.ts';
import type { Inputs, sides } from './sides.ts';

type Result<Side extends keyof typeof sides> = Awaited<ReturnType<(typeof sides)[Side]>>;

/** Runs a side in a new directory below `parent`, in namespaces without a way out. Needs root. */
export async function measureSide<Side extends keyof typeof sides>(
  side: Side,
  parent: string,
  inputs: Inputs,
): Promise<Result<Side>> {
  using folder = mkdtempDisposableSync(join(parent, `${side}-`));
  return await runContained<Result<Side>>(
    join(import.meta.dirname, 'measure.ts'),
    side,
    folder.path,
    JSON.stringify(inputs),
  );
}
