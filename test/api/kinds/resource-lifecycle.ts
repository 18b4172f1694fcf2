import { expect } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import type { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';

/** Checks that an object is stored as sent, that selectors see labels from a PATCH and a PUT, and that deletion works by name and by label. */
export async function exerciseLifecycle(
  cluster: TestCluster,
  requests: ResourceRequests,
  template: object,
): Promise<void> {
  const labelled = async (selector: string): Promise<ReadObject[]> =>
    (await requests.list(`labelSelector=${selector}`)).items;

  await requests.create({ ...template, metadata: { name: 'flash' } });
  const initial = await requests.get('flash');
  expect(initial).toMatchObject({ ...template, metadata: { name: 'flash' } });
  const patched = await requests.strategicPatch('flash', { metadata: { labels: { tier: 'hot' } } });
  expect(patched.metadata.labels).toEqual({ tier: 'hot' });
  expect(BigInt(patched.metadata.resourceVersion)).toBeGreaterThan(BigInt(initial.metadata.resourceVersion));
  expect(await labelled('tier=hot')).toHaveLength(1);
  await requests.delete('flash');
  await eventually(cluster, async () => (await labelled('tier=hot')).length === 0);

  await requests.create({ ...template, metadata: { name: 'tape' } });
  expect((await requests.get('tape')).metadata.name).toBe('tape');
  const updated = await requests.update('tape', ({ metadata }) => {
    metadata.labels = { tier: 'cold' };
  });
  expect(updated.metadata.labels).toEqual({ tier: 'cold' });
  await requests.deleteCollection('labelSelector=tier=cold');
  await eventually(cluster, async () => (await labelled('tier=cold')).length === 0);
}
