import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { get } from 'node:https';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { SystemClock } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';
import { WebhookServer } from '../support/webhook-server.ts';

describe("the API server's metrics", () => {
  let cluster: TestCluster;
  let server: WebhookServer;

  beforeAll(async () => {
    server = await WebhookServer.start(['localhost']);
    cluster = await startCluster({ services: ['storage', 'apiserver'], time: 'real', https: true });
  });
  afterAll(async () => {
    await cluster.close();
    await server.stop();
  });

  async function sample(pattern: string): Promise<number> {
    const { text } = await cluster.raw.request('GET', '/metrics');
    return Number(new RegExp(`^${pattern} (\\S+)$`, 'm').exec(text)?.[1]);
  }

  it('leave the time of admission webhooks out of the latency SLI, and count parallel ones once', async () => {
    const stalled = Promise.withResolvers<{ allowed: boolean }>();
    server.on('/stalled', () => stalled.promise);
    const webhooks = ['a', 'b'].map((name) => ({
      name: `${name}.example.com`,
      clientConfig: server.clientConfig('/stalled'),
      rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'] }],
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
      failurePolicy: 'Ignore',
      timeoutSeconds: 1,
    }));
    await cluster.raw.post('/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations', {
      metadata: { name: 'stalled' },
      webhooks,
    });
    await cluster.raw.post('/api/v1/namespaces/default/secrets', { metadata: { name: 'a' } });
    stalled.resolve({ allowed: true });

    const labels = '\\{verb="POST",.*resource="secrets",.*\\}';
    const total = await sample(`apiserver_request_duration_seconds_sum${labels}`);
    const own = await sample(`apiserver_request_sli_duration_seconds_sum${labels}`);
    expect(total - own).toBeGreaterThan(0.9);
    expect(own).toBeGreaterThan(0);
  });

  it('show how long the client certificates of requests remain valid', async () => {
    const name = 'apiserver_client_certificate_expiration_seconds';
    const { admin, authority } = cluster.certificates;
    const tls = { ca: authority.certificate, cert: admin.certificate, key: admin.key, agent: false };
    const [response] = await once(
      get({ ...tls, host: '127.0.0.1', port: cluster.apiPort, path: '/version' }),
      'response',
    );
    response.resume();
    const secondsLeft = (new X509Certificate(admin.certificate).validToDate.getTime() - new SystemClock().now()) / 1000;
    expect(await sample(`${name}_count`)).toBe(1);
    expect((await sample(`${name}_sum`)) / secondsLeft).toBeCloseTo(1);
  });
});
