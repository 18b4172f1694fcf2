import { afterEach, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import { statusv1 } from '@orrery/proto';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

let cluster: TestCluster;

afterEach(() => cluster?.close());

it.each(['storage', 'recorder'])('%s gives the reason of a full disk until there is space', async (service) => {
  // Without space allocated ahead, so that the next write finds the disk full.
  const settings = { storage: { log: { allocateBytes: 0 } } };
  cluster = await startQuietCluster({
    services: ['storage', 'apiserver'],
    storage: 'orrery',
    recorder: true,
    settings,
  });
  const instance = `${service}-1`;
  const { bus, subjects } = await cluster.connect('status');
  const failedChecks = async () => {
    const response = await cluster.settle(bus.request(subjects.status(service, instance), new Uint8Array()));
    return statusv1.StatusResponse.decode(response).checks.filter(({ healthy }) => !healthy);
  };
  const write = (name: string) =>
    cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name }, data: { text: 'x'.repeat(300_000) } });

  cluster.disk(instance).fillUp();
  await Promise.allSettled([write('a')]);
  await cluster.time.advance('20s');
  expect(await failedChecks()).toMatchObject([{ reason: statusv1.CheckReason.CHECK_REASON_DISK_FULL }]);

  cluster.disk(instance).freeUp();
  await write('b');
  await cluster.time.advance('20s');
  expect(await failedChecks()).toEqual([]);
});
