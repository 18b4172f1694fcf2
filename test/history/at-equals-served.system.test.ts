import { expect, it } from '@jest/globals';
import {
  ApiError,
  type ApiObject,
  ConfigMap,
  CustomResourceDefinition,
  Deployment,
  type Draft,
  isNotFound,
  Namespace,
  Pod,
  ReplicaSet,
  type ResourceType,
} from '@orrery/api/objects';
import type { BusApiClient } from '@orrery/client';
import { collectionPath } from '@orrery/client';
import { SeededRandom } from '@orrery/runtime';
import type { TestCluster } from '@orrery/testing';
import { repetitions } from '../../tools/test/variations.ts';
import { cronTabDefinition } from '../support/cron-tab-definition.ts';
import { deployment } from '../support/deployment.fixture.ts';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const CronTab: ResourceType<ApiObject> = { group: 'stable.example.com', version: 'v1', resource: 'crontabs' };
const types = [Namespace, ConfigMap, Deployment, ReplicaSet, Pod, CustomResourceDefinition, CronTab] as const;
const isLong = process.env.ORRERY_TEST_LONG !== undefined;
const seeds = Array.from({ length: isLong ? 20 : repetitions(1, 2) }, (_, index) => index + 1);
const stepCount = isLong ? 60 : 16;

/** The items of lists, by revision and type. */
type Lists = Map<number, Map<ResourceType<ApiObject>, unknown[]>>;

it.each(seeds)('at each revision equals what the API server served, seed %i', async (seed) => {
  const cluster = await startQuietCluster({ seed, nodes: 2 });
  try {
    const served: Lists = new Map();
    const workload = new RandomWorkload(cluster, new SeededRandom(seed));
    await noteLists(cluster, served);
    const first = Math.min(...served.keys());
    await cluster.apply([cronTabDefinition, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } }]);
    for (let step = 0; step < stepCount; step += 1) {
      await workload.step();
      await noteLists(cluster, served);
    }
    const last = Math.max(...served.keys());
    expect(last - first).toBeGreaterThan(stepCount);

    for (let revision = first; revision <= last; revision += 1) {
      // Controllers write between two steps: for those revisions, storage is the witness.
      await noteLists(cluster, served, revision);
      const past = await cluster.at(revision);
      for (const [type, items] of served.get(revision) ?? []) {
        const list = await past.api.list(type).catch(emptyWhereUnserved(revision));
        const found = { revision: Number(list.metadata.resourceVersion), type, items: list.items.map(withoutType) };
        // As text: comparing is most of this test's time.
        if (JSON.stringify(found) !== JSON.stringify({ revision, type, items })) {
          expect(found).toEqual({ revision, type, items });
        }
      }
      served.delete(revision);
      await past.close();
    }
  } finally {
    await cluster.close();
  }
});

/** Lists each type now, or exactly at `revision` unless a list of that revision was already served. */
async function noteLists(cluster: TestCluster, lists: Lists, revision?: number): Promise<void> {
  for (const type of types as readonly ResourceType<ApiObject>[]) {
    if (revision !== undefined && lists.get(revision)?.has(type)) continue;
    const query = revision === undefined ? '' : `?resourceVersion=${revision}&resourceVersionMatch=Exact`;
    const { status, body } = await cluster.raw.get(collectionPath(type, '') + query);
    if (status === 404 && type === CronTab) continue;
    expect(status).toBe(200);
    const at = Number(body.metadata.resourceVersion);
    lists.set(at, (lists.get(at) ?? new Map()).set(type, body.items.map(withoutType)));
  }
}

/** The client adds them to the items of a list. */
function withoutType({ apiVersion: _, kind: __, ...object }: ApiObject): unknown {
  return object;
}

function emptyWhereUnserved(revision: number) {
  return (error: unknown) => {
    if (!isNotFound(error)) throw error;
    return { metadata: { resourceVersion: String(revision) }, items: [] };
  };
}

/** Few names, so that objects are changed, deleted and created again. */
class RandomWorkload {
  constructor(
    private readonly cluster: TestCluster,
    private readonly random: SeededRandom,
  ) {}

  async step(): Promise<void> {
    const { api } = this.cluster;
    const key = { namespace: this.oneOf(['default', 'default', 'shop']), name: this.oneOf(['a', 'a-1', 'b']) };
    const value = this.random.integer(3);
    const apply = (type: ResourceType<ApiObject>, body: object) => () =>
      api.patch(type, key, { type: 'apply', body: { ...body, metadata: key } }, { fieldManager: 'test' });
    const definition = cronTabDefinition as Draft<CustomResourceDefinition>;
    const request = this.oneOf<() => Promise<unknown>>([
      apply(ConfigMap, { data: { value: `${value}` } }),
      apply(Deployment, deployment(key.name, value, this.oneOf(['hello:1', 'hello:2']))),
      apply(Deployment, deployment(key.name, value + 1)),
      apply(CronTab, { kind: 'CronTab', spec: { cronSpec: '* * * * *', replicas: value } }),
      apply(CronTab, { kind: 'CronTab', spec: { cronSpec: `${value} * * * *` } }),
      () => api.delete<ApiObject>(this.oneOf([ConfigMap, Deployment, CronTab]), key),
      () => (api as BusApiClient).deleteCollection(Pod, { namespace: key.namespace }),
      () => api.create(Namespace, { metadata: { name: 'shop' } }),
      () => api.create(CustomResourceDefinition, definition),
      () =>
        value === 0
          ? api.delete(CustomResourceDefinition, { namespace: '', name: definition.metadata.name ?? '' })
          : api.delete(Namespace, { namespace: '', name: 'shop' }),
    ]);
    await this.cluster.settle(request()).catch((error: unknown) => {
      // A missing namespace or CRD, or a name that is taken.
      if (!(error instanceof ApiError) || ![403, 404, 405, 409].includes(error.status.code ?? 0)) throw error;
    });
    await this.cluster.time.advance(this.oneOf([0, 50, 2_000]));
  }

  private oneOf<T>(choices: readonly T[]): T {
    return choices[this.random.integer(choices.length)] as T;
  }
}
