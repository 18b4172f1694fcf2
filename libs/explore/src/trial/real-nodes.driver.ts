import { invariant } from '@orrery/runtime';
import type { TestClusterParts } from '@orrery/testing';

type RealNodes = NonNullable<TestClusterParts['realNodes']>;

/** They belong to the namespaces of this process. */
let prepared: RealNodes | undefined;
let released: Promise<void> = Promise.resolve();

/** A worker of a scenario with real containers calls this before `serveTrials`. */
export function provideRealNodes(nodes: RealNodes): void {
  prepared = nodes;
}

/** Waits until the previous cluster has released them. */
export async function acquireRealNodes(): Promise<RealNodes & { release(): void }> {
  invariant(prepared !== undefined, 'the worker has prepared real nodes');
  const previous = released;
  const { promise, resolve } = Promise.withResolvers<void>();
  released = promise;
  await previous;
  return { ...prepared, release: resolve };
}
