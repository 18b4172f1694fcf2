import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  type ApiObject,
  Deployment,
  decodeObject,
  encodeObject,
  type Job,
  type PodSpec,
  ReplicaSet,
  type Secret,
  type StatefulSet,
} from '@orrery/api/objects';
import { MetricsRegistry } from '@orrery/service';
import { startCluster, type TestCluster, testStorage } from '@orrery/testing';
import { StorageMetrics } from '../../apps/apiserver/src/metrics/storage-metrics.ts';
import { BusKeyValueStore } from '../../apps/apiserver/src/storage/bus-key-value-store.ts';
import { StorageConnection } from '../../apps/apiserver/src/storage/storage-connection.ts';

const deployments = '/apis/apps/v1/namespaces/default/deployments';

/** Says the same with or without the fields that `zero` adds. */
function manifest(name: string, zero: boolean): ApiObject {
  const container = {
    name: 'web',
    image: 'example.com/web:1',
    env: [{ name: 'PREFIX', ...(zero && { value: '' }) }],
    volumeMounts: [{ name: 'cache', mountPath: '/cache', ...(zero && { readOnly: false, subPath: '' }) }],
    livenessProbe: { tcpSocket: { port: 80 }, ...(zero && { initialDelaySeconds: 0 }) },
  };
  const spec = {
    containers: [container],
    volumes: [{ name: 'cache', emptyDir: {} }],
    ...(zero && { hostNetwork: false, nodeSelector: {}, hostname: '' }),
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace: 'default' },
    spec: { selector: { matchLabels: { name } }, template: { metadata: { labels: { name } }, spec } },
  } as unknown as ApiObject;
}

describe('zero values that are the same as none', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver', 'controller-manager'] });
  });
  afterAll(() => cluster.close());

  async function rolledOut(name: string): Promise<Deployment> {
    const deployment = await cluster.waitFor(Deployment, { namespace: 'default', name }, (found) => {
      const { metadata, status } = found ?? {};
      return status?.updatedReplicas !== undefined && status.observedGeneration === metadata?.generation;
    });
    return deployment as Deployment;
  }
  const replicaSetsOf = async (name: string) =>
    (await cluster.api.list(ReplicaSet, { namespace: 'default' })).items.filter(
      ({ metadata }) => metadata.labels?.name === name,
    );

  it.each([
    ['a server-side apply', 'PATCH', 'application/apply-patch+yaml', '?fieldManager=test&force=true'],
    ['a merge patch', 'PATCH', 'application/merge-patch+json', ''],
    ['a strategic merge patch', 'PATCH', 'application/strategic-merge-patch+json', ''],
    ['an update', 'PUT', 'application/json', ''],
    ['an update in YAML', 'PUT', 'application/yaml', ''],
  ])('change nothing in %s', async (how, method, contentType, query) => {
    const name = how.toLowerCase().replaceAll(' ', '-');
    await cluster.raw.post(deployments, manifest(name, false));
    const { metadata } = await rolledOut(name);
    const { kind, apiVersion, spec } = manifest(name, true) as Deployment;
    const given = method === 'PUT' ? metadata : { name };

    const body = { kind, apiVersion, metadata: given, spec };
    const changed = await cluster.raw.request(method, `${deployments}/${name}${query}`, body, { contentType });

    expect(changed).toMatchObject({ status: 200, body: { metadata: { generation: metadata.generation } } });
    expect(changed.text).not.toMatch(/"(hostNetwork|readOnly|subPath|initialDelaySeconds|nodeSelector)":/);
  });

  // An older release's objects are written through the storage service, which a cluster on etcd does not have.
  const onOwnStorage = (name: string, test: () => Promise<void>) => testStorage() === 'etcd' || it(name, test);

  onOwnStorage('start no rollout where an older release has stored them', async () => {
    const name = 'old';
    const key = { namespace: 'default', name };
    await cluster.raw.post(deployments, manifest(name, false));
    const { metadata } = await rolledOut(name);
    const [replicaSet] = await replicaSetsOf(name);
    const written = { hostNetwork: false, hostname: '' };
    await rewrite(`deployments/default/${name}`, written);
    await rewrite(`replicasets/default/${replicaSet?.metadata.name}`, written);
    await cluster.waitFor(Deployment, key, (found) => found?.spec.template.spec?.hostNetwork === false);

    const patch = { contentType: 'application/merge-patch+json' };
    const path = `${deployments}/${name}`;
    const same = await cluster.raw.request('PATCH', path, { spec: { replicas: 1 } }, patch);
    const scaled = await cluster.raw.request('PATCH', path, { spec: { replicas: 2 } }, patch);

    const generation = metadata.generation ?? 0;
    expect([same.body.metadata.generation, scaled.body.metadata.generation]).toEqual([generation, generation + 1]);
    expect(scaled.text).not.toContain('hostNetwork":');
    await cluster.waitFor(Deployment, key, (found) => found?.status.replicas === 2);
    expect((await replicaSetsOf(name)).map(({ metadata: { uid } }) => uid)).toEqual([replicaSet?.metadata.uid]);
  });

  onOwnStorage('leave objects updatable that were stored with values which are now rounded or invalid', async () => {
    const containers = [{ name: 'web', image: 'example.com/web:1', resources: { requests: { cpu: '100u' } } }];
    const spec = { managedBy: 'example.com/none', template: { spec: { containers, restartPolicy: 'Never' } } };
    const [jobs, secrets] = ['/apis/batch/v1/namespaces/default/jobs', '/api/v1/namespaces/default/secrets'];
    await cluster.raw.post(jobs, { metadata: { name: 'fine' }, spec });
    await cluster.raw.post(secrets, { metadata: { name: 'fine' }, immutable: true, data: { a: 'YQ==' } });
    await rewriteStored<Job>('batch/jobs/default/fine', (job) =>
      Object.assign(job.spec.template.spec?.containers[0] ?? {}, containers[0]),
    );
    await rewriteStored<Secret>('core/secrets/default/fine', (secret) => {
      secret.data = { a: 'YR==' };
      secret.metadata.ownerReferences = [{ apiVersion: 'a/b/c', kind: 'Shelf', name: 'a', uid: 'a' }];
    });

    const label = (path: string) =>
      cluster.raw.request(
        'PATCH',
        `${path}/fine`,
        { metadata: { labels: { a: 'b' } } },
        { contentType: 'application/merge-patch+json' },
      );
    expect(await label(jobs)).toMatchObject({ status: 200, text: expect.stringContaining('"cpu":"1m"') });
    expect(await label(secrets)).toMatchObject({ status: 200, text: expect.stringContaining('a/b/c') });
  });

  onOwnStorage(
    'let a controller write the status of a deployment that was stored with a surge beyond 32 bits',
    async () => {
      await cluster.raw.post(deployments, manifest('surging', false));
      const before = await rolledOut('surging');
      const strategy = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 2 ** 32, maxUnavailable: 0 } };
      const sent = await cluster.raw.request('PUT', `${deployments}/surging`, {
        ...before,
        spec: { ...before.spec, strategy },
      });
      expect(sent.status).toBe(400);

      await rewriteStored<Deployment>('apps/deployments/default/surging', ({ metadata, spec }) => {
        Object.assign(spec, { strategy });
        metadata.generation = 7;
      });

      const after = await cluster.waitFor(
        Deployment,
        { namespace: 'default', name: 'surging' },
        (found) => found?.status.observedGeneration === 7,
      );
      expect(after?.spec.strategy?.rollingUpdate?.maxSurge).toBe(2 ** 31 - 1);
    },
  );

  onOwnStorage(
    'leave a stateful set updatable whose claim template was stored with another version and a zero time',
    async () => {
      const sets = '/apis/apps/v1/namespaces/default/statefulsets';
      const claim = {
        apiVersion: 'apps/v1',
        metadata: { name: 'data', creationTimestamp: '0001-01-01T00:00:00Z' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, volumeMode: 'Filesystem' },
      };
      const { metadata, spec } = manifest('db', false) as Deployment;
      const set = { metadata, spec: { ...spec, replicas: 0, volumeClaimTemplates: [claim] } };
      await cluster.raw.post(sets, set);
      await cluster.settle();
      await rewriteStored<StatefulSet>('apps/statefulsets/default/db', (stored) =>
        Object.assign(stored.spec.volumeClaimTemplates?.[0] ?? {}, claim),
      );

      expect(await cluster.raw.request('PUT', `${sets}/db`, set)).toMatchObject({ status: 200 });
    },
  );

  it.each([
    [{ resources: { claims: [] } }, 'spec.resources.claims: Forbidden'],
    [{ ephemeralContainers: [{ name: 'b', image: 'b', ports: [] }] }, 'spec.ephemeralContainers[0].ports: Forbidden'],
  ])("do not include a pod's %j", async (fields, message) => {
    const pod = { metadata: { name: 'empty' }, spec: { containers: [{ name: 'a', image: 'a' }], ...fields } };

    expect((await cluster.raw.post('/api/v1/namespaces/default/pods', pod)).text).toContain(message);
  });

  /** Adds fields to a stored pod template. */
  function rewrite(path: string, fields: Partial<PodSpec>): Promise<void> {
    return rewriteStored<Deployment>(`apps/${path}`, ({ spec }) => Object.assign(spec.template.spec ?? {}, fields));
  }

  /** Changes a stored object behind the API's back. */
  async function rewriteStored<T extends ApiObject>(path: string, change: (object: T) => void): Promise<void> {
    const { bus, subjects, host } = await cluster.connect('older-release');
    const metrics = new StorageMetrics(new MetricsRegistry(), host.clock);
    const store = new BusKeyValueStore(new StorageConnection(bus, subjects, host), metrics);
    const key = `/registry/${path}`;
    const { stored } = await store.get(key);
    if (stored === undefined) throw new Error(`nothing at ${key}`);
    const object = decodeObject<T>(stored.value);
    change(object);
    await store.update(key, encodeObject(object), stored.modRevision, '0');
  }
});
