import { describe, expect, it } from '@jest/globals';
import { Deployment } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';
import { deployment } from '../support/deployment.fixture.ts';
import { run, succeeded } from '../support/orrery-command.ts';

/** A day in the life of a cluster: what happens, when, and in which order. */
async function live(seed: number): Promise<string[]> {
  const cluster = await startCluster({ seed, nodes: 3 });
  try {
    const key = { namespace: 'default', name: 'hello' };
    await cluster.api.create(Deployment, deployment('hello', 7));
    await cluster.waitFor(Deployment, key, (object) => object?.status.readyReplicas === 7);
    await cluster.crash('kubelet-node-2');
    await cluster.time.advance('6m');
    await cluster.start('kubelet-node-2');
    await cluster.api.patch(Deployment, key, { type: 'merge', body: { spec: { replicas: 2 } } });
    await cluster.time.advance('1m');
    return await cluster.history();
  } finally {
    await cluster.close();
  }
}

/** Which node each change of a pod went to, in order. Names and uids would differ even where every decision was the same. */
function placements(history: readonly string[]): string[] {
  return history.flatMap((line) => /\.core\.pods\.([^.]+)\./.exec(line)?.[1] ?? []);
}

describe('a cluster in virtual time', () => {
  it('has the same history twice from the same seed, entry by entry', async () => {
    const first = await live(7);
    expect(first.length).toBeGreaterThan(100);
    expect(await live(7)).toEqual(first);
  });

  it('starts in the same order when an earlier cluster has loaded only some of its services', async () => {
    const output = succeeded(await run(process.execPath, ['test/cluster/partly-loaded.fixture.mjs']));
    const { partlyLoaded, loaded } = JSON.parse(output);
    expect(loaded.length).toBeGreaterThan(100);
    expect(partlyLoaded).toEqual(loaded);
  });

  it('takes other decisions with another seed [long]', async () => {
    expect(placements(await live(8))).not.toEqual(placements(await live(7)));
  });
});
