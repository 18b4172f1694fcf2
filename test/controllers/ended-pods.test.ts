import { afterEach, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';

let cluster: TestCluster;
afterEach(() => cluster.close());

/** Pods end in this order, a group in each second; resolves to the names of those that are kept. */
async function keptOf(terminatedPodGcThreshold: number, ...groups: string[][]): Promise<string[]> {
  cluster = await startCluster({ nodes: 0, settings: { 'controller-manager': { terminatedPodGcThreshold } } });
  for (const names of groups) {
    for (const name of names) {
      const key = { namespace: 'default', name };
      await cluster.api.create(Pod, { metadata: key, spec: { containers: [{ name: 'job', image: 'hello:1' }] } });
      const status = { phase: 'Failed', ...(name === 'evicted' && { reason: 'Evicted' }) };
      if (name !== 'pending')
        await cluster.api.patch(Pod, key, { type: 'merge', body: { status } }, { subresource: 'status' });
    }
    await cluster.time.advance('1s');
  }
  return (await cluster.api.list(Pod, { namespace: 'default' })).items.map(({ metadata }) => metadata.name);
}

it('keeps as many ended pods as asked: the newest, of one second the last by name', async () => {
  expect(await keptOf(3, ['pending', 'z'], ['d', 'b', 'c'], ['a'])).toEqual(['a', 'c', 'd', 'pending']);
});

it('deletes evicted pods before older ones', async () => {
  expect(await keptOf(2, ['a'], ['evicted'], ['b'])).toEqual(['a', 'b']);
});

it('keeps all with a threshold of 0', async () => {
  expect(await keptOf(0, ['a', 'b'])).toEqual(['a', 'b']);
});
