/** Milliseconds. */
export interface StartTimes {
  /** Loading `@orrery/testing` and all that it needs. */
  readonly importMs: number;
  /** From `startCluster()` to a Ready node. */
  readonly startMs: number;
}

/** Starts one cluster in real time, as a test does, and closes it. `installed` loads the package of a user's project instead of the checkout's modules. */
export async function measureStart(installed?: NodeJS.Require): Promise<StartTimes> {
  const begun = performance.now();
  const { startCluster }: typeof import('@orrery/testing') =
    installed?.('orrery/testing') ?? (await import('@orrery/testing'));
  const { Node }: typeof import('@orrery/api/objects') =
    installed?.('orrery/api') ?? (await import('@orrery/api/objects'));
  const loaded = performance.now();
  const cluster = await startCluster({ time: 'real' });
  await cluster.waitFor(
    Node,
    { namespace: '', name: 'node-1' },
    (node) => node?.status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ?? false,
  );
  const ready = performance.now();
  await cluster.close();
  return { importMs: loaded - begun, startMs: ready - loaded };
}
