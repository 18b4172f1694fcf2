import { afterEach, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { type Exchange, exchange } from '../../support/https-exchange.ts';

let cluster: TestCluster;
afterEach(() => cluster.close());

/** The first answer of a server that is about to listen. */
async function answerOf(path: string): Promise<Exchange> {
  const { host } = await cluster.connect('client');
  for (;;) {
    try {
      return await exchange({ port: cluster.apiPort ?? 0, certificates: cluster.certificates }, path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ECONNREFUSED') throw error;
      await host.timers.sleep(10);
    }
  }
}

it('an API server that cannot fill its cache says so at /readyz, and answers nothing else until it can', async () => {
  cluster = await startCluster({ time: 'real', https: true, nodes: 0, services: ['storage', 'apiserver'] });
  await cluster.stop('apiserver-1');
  await cluster.stop('storage-1');
  const starting = cluster.start('apiserver-1');

  const ready = await answerOf('/readyz?verbose');
  expect(ready.status).toBe(500);
  expect(ready.text).toContain('[-]informer-sync failed');
  for (const hook of ['crd-informer-synced', 'start-service-ip-repair-controllers', 'apiservice-openapi-controller'])
    expect(ready.text).toContain(`[-]poststarthook/${hook} failed`);
  expect(ready.text).toContain('[-]autoregister-completion failed');
  expect(await answerOf('/api/v1/namespaces')).toMatchObject({
    status: 503,
    body: { reason: 'ServiceUnavailable', message: expect.stringContaining('the cache') },
  });

  await cluster.start('storage-1');
  await starting;
  expect((await answerOf('/readyz')).status).toBe(200);
  expect((await answerOf('/api/v1/namespaces')).body.items.length).toBeGreaterThan(0);
  const results = (await answerOf('/metrics/slis')).text;
  expect(results).toContain('kubernetes_healthcheck{name="informer-sync",type="readyz"} 1\n');
  expect(results).toContain('kubernetes_healthchecks_total{name="informer-sync",type="readyz",status="error"} 1\n');
});

it('an API server whose cache lags is live but not ready, until the cache has caught up', async () => {
  cluster = await startCluster({ time: 'real', https: true, nodes: 0, services: ['storage', 'apiserver'] });
  const lag = await cluster.chaos.inject({ kind: 'watch-lag', service: 'apiserver', delay: '12s' });
  const access = { port: cluster.apiPort ?? 0, certificates: cluster.certificates };
  const body = JSON.stringify({ metadata: { name: 'late' } });
  const written = exchange(access, '/api/v1/namespaces/default/configmaps', { method: 'POST', body });

  let read: Exchange;
  do read = await answerOf('/api/v1/namespaces/default/configmaps/late');
  while (read.status === 404);
  expect(read.status).toBe(504);
  const ready = await answerOf('/readyz?verbose');
  expect(ready.text).toContain('[-]etcd-readiness failed');
  expect(ready.text).toContain('[-]informer-sync failed');
  expect((await answerOf('/livez')).status).toBe(200);

  await lag.end();
  await written;
  while (read.status === 504) read = await answerOf('/api/v1/namespaces/default/configmaps/late');
  expect(read.status).toBe(200);
  expect((await answerOf('/readyz')).status).toBe(200);
}, 30_000);
