import { afterAll, beforeAll } from '@jest/globals';
import { type ApiObject, type Draft, Event, type ObjectKey, Pod, type ResourceType } from '@orrery/api/objects';
import type { TestCluster, TestClusterOptions } from '@orrery/testing';
import { startNode } from '../node-pods.fixture.ts';
import { named } from './volume-objects.ts';

/** One cluster for the tests of a file, and their steps. */
export function volumeCluster(options: TestClusterOptions = {}) {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startNode(options);
  }, 90_000);
  afterAll(() => cluster.close());
  return {
    cluster: () => cluster,
    create: <T extends ApiObject>(type: ResourceType<T>, draft: Draft<T>) =>
      cluster.settle(cluster.api.create(type, draft)),
    get: <T extends ApiObject>(type: ResourceType<T>, key: ObjectKey) => cluster.settle(cluster.api.get(type, key)),
    merge: <T extends ApiObject>(type: ResourceType<T>, key: ObjectKey, body: object) =>
      cluster.settle(
        cluster.api.patch(type, key, { type: 'merge', body }, 'status' in body ? { subresource: 'status' } : {}),
      ),
    async remove<T extends ApiObject>(type: ResourceType<T>, key: ObjectKey) {
      await cluster.settle(cluster.api.delete(type, key));
      await cluster.waitFor(type, key, (object) => object === undefined);
    },
    running: (name: string) => cluster.waitFor(Pod, named(name), (pod) => pod?.status.phase === 'Running'),
    told: (name: string, text: string) =>
      cluster.waitForAll(Event, (events) =>
        events.some(
          ({ involvedObject, reason, message }) =>
            involvedObject.name === name && `${reason} ${message}`.includes(text),
        ),
      ),
  };
}
