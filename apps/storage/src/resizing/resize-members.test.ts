import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { StorageCluster } from '../testing/storage-cluster.ts';
import { resizeMembers } from './resize-members.ts';

let cluster: StorageCluster;
beforeEach(async () => {
  cluster = new StorageCluster(['s1'], 1, { members: ['s1'], join: false, joinsIfUnlisted: true });
  await cluster.start();
  await cluster.put('/a', 'before');
});
afterEach(() => cluster.stop());

async function resize(...wanted: string[]): Promise<string[]> {
  const connection = { bus: cluster.client, subjects: cluster.subjects, host: cluster.host('s1') };
  const steps: string[] = [];
  for await (const step of resizeMembers(connection, wanted, 20_000)) steps.push(step);
  return steps;
}

it('grows to three voters, and shrinks to one that was not the leader', async () => {
  for (const name of ['s2', 's3']) await cluster.join(name);
  expect(await cluster.settled(resize('s1', 's2', 's3'))).toHaveLength(4);
  await cluster.kill('s1');
  await cluster.untilLed();
  await cluster.put('/b', 'without the first');
  await cluster.start('s1');
  await cluster.settled(resize('s1'));
  for (const name of ['s2', 's3']) await cluster.kill(name);
  expect(await cluster.read()).toEqual({ '/a': 'before', '/b': 'without the first' });
});

it('a replica that nobody has added takes no requests', async () => {
  await cluster.join('s2');
  for (let n = 0; n < 10; n++) expect(await cluster.read()).toEqual({ '/a': 'before' });
});

it('keeps its quorum when a new member never starts, and finishes in a second run', async () => {
  await expect(cluster.settled(resize('s1', 's2'))).rejects.toThrow('did not get the members s1, s2');
  expect(await cluster.put('/b', 'meanwhile')).toMatchObject({ $case: 'txn' });
  await cluster.join('s2');
  expect(await cluster.settled(resize('s1', 's2'))).toEqual(['s2 has caught up, and votes']);
});
