import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { CoreV1Api, KubeConfig, makeInformer, type V1ConfigMap } from '@kubernetes/client-node';
import { ConfigMap, Secret } from '@orrery/api';
import { startCluster, type TestCluster } from '@orrery/testing';

let cluster: TestCluster;
afterEach(() => cluster.close());

const namespace = 'default';
const path = `/api/v1/namespaces/${namespace}/configmaps`;
const start = async () => {
  cluster = await startCluster({ services: ['storage', 'apiserver'] });
};

describe('cluster.fetch', () => {
  it('sends requests, streams watches until they are aborted, and has the permissions of its user', async () => {
    await start();
    const aborting = new AbortController();
    const watch = await cluster.fetch(`${path}?watch=true&fieldSelector=metadata.name=a`, { signal: aborting.signal });
    const body = JSON.stringify({ metadata: { name: 'a' } });
    const request = new Request(`https://any.example${path}`, {
      method: 'POST',
      body,
      headers: { 'content-type': 'application/json' },
    });
    const created = await cluster.fetch(request);
    expect([created.status, created.headers.get('content-type')]).toEqual([201, 'application/json']);

    const events = (watch.body as ReadableStream).getReader();
    expect(JSON.parse(Buffer.from((await events.read()).value).toString())).toEqual({
      type: 'ADDED',
      object: await created.json(),
    });
    aborting.abort();
    await expect(events.read()).rejects.toThrow(/abort/i);
    expect(await (await cluster.fetch.as('ada')(path)).text()).toMatch(/User ..ada.. cannot list/);
  });
});

describe('an operator on @kubernetes/client-node', () => {
  /** Creates a Secret for each ConfigMap five minutes after it has seen it, and retries failures each minute. */
  async function runOperator() {
    await start();
    cluster.clock.drive(jest);
    const config = cluster.fetch.attach(new KubeConfig());
    const api = config.makeApiClient(CoreV1Api);
    const informer = makeInformer(config, path, () => api.listNamespacedConfigMap({ namespace }));
    const mirror = (configMap: V1ConfigMap) => {
      const name = configMap.metadata?.name;
      const body = { metadata: { name, annotations: { at: new Date().toISOString() } } };
      api.createNamespacedSecret({ namespace, body }).catch(() => setTimeout(mirror, 60_000, configMap));
    };
    informer.on('add', (configMap) => setTimeout(mirror, 300_000, configMap));
    await informer.start();
    await cluster.chaos.inject({
      kind: 'api-error',
      userAgent: 'kubernetes-client-javascript/*',
      resource: 'secrets',
      duration: '330s',
    });
    const { metadata } = await cluster.api.create(ConfigMap, { metadata: { namespace, name: 'a' } });
    const secret = await cluster.waitFor(Secret, { namespace, name: 'a' }, Boolean, { timeout: '10m' });
    await informer.stop();
    const after = Date.parse(secret?.metadata.annotations?.at ?? '') - Date.parse(metadata.creationTimestamp);
    return { seconds: Math.floor(after / 1000), history: await cluster.history() };
  }

  it('follows virtual time with its timers and Date, and repeats exactly', async () => {
    const first = await runOperator();
    await cluster.close();
    expect(jest.isMockFunction(setTimeout) || 'clock' in setTimeout).toBe(false);
    expect(first.seconds).toBe(360);
    expect(await runOperator()).toEqual(first);
  });
});
