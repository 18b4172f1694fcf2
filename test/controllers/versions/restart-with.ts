import type { TestCluster } from '@orrery/testing';

/** Restarts one unit with other settings while the others run, as a rolling upgrade does. */
export async function restartWith(cluster: TestCluster, unit: string, settings: object): Promise<void> {
  await cluster.stop(unit);
  // biome-ignore lint/complexity/useLiteralKeys: the plans are private
  Object.assign(cluster['launcher'].plan(unit).settings as object, settings);
  await cluster.start(unit);
}
