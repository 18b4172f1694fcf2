import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { ValidatingWebhookConfiguration } from '@orrery/api/objects';
import { SystemTimers } from '@orrery/runtime';
import {
  readKubeconfigServer,
  readKubeconfigUsers,
} from '../../../apps/apiserver/src/admission/webhook/webhook-kubeconfig.ts';
import { AuditHttpPost } from '../../../apps/apiserver/src/audit/audit-post.driver.ts';
import { httpExchange } from '../../../apps/apiserver/src/remote-servers/http-exchange.driver.ts';
import { HttpsWebhookClient } from '../../../apps/apiserver/src/webhooks/https-webhook-client.driver.ts';
import { LoopbackServers, type RecordingProxy } from './loopback-servers.ts';

const timers = new SystemTimers();
const limits = { timeout: 20_000, bytesMax: 100 };
const owner = { type: ValidatingWebhookConfiguration, name: 'test' };
let servers: LoopbackServers;
let proxy: RecordingProxy;

beforeEach(async () => {
  servers = await LoopbackServers.create();
  proxy = await servers.proxy();
  jest.replaceProperty(process, 'env', { HTTPS_PROXY: proxy.url, SSL_CERT_FILE: servers.file('ca.pem', servers.ca) });
});
afterEach(() => {
  jest.restoreAllMocks();
  servers.close();
});

function webhookClient(servicePort = 0): HttpsWebhookClient {
  const resolve = () => ({ host: '127.0.0.1', port: servicePort, simulated: false });
  const client = new HttpsWebhookClient({ resolve }, timers);
  servers.using({ close: () => client.stop() });
  return client;
}

describe("behind a proxy and with a company's CA, the API server", () => {
  it('reaches an identity provider', async () => {
    const { port } = await servers.recording(['id.test']);
    const url = `https://id.test:${port}/.well-known/openid-configuration`;
    expect(await httpExchange(timers)({ url, access: {}, ...limits })).toMatchObject({ status: 200 });
    expect(proxy.requests).toEqual([`CONNECT id.test:${port}`]);
  });

  it('reaches the URL of an admission webhook through the proxy, and a Service or loopback directly', async () => {
    const { port, seen } = await servers.recording(['hook.test', 'hook.default.svc', '127.0.0.1']);
    const client = webhookClient(port);
    const service = { namespace: 'default', name: 'hook' };
    for (const clientConfig of [
      { url: `https://hook.test:${port}` },
      { url: `https://127.0.0.1:${port}` },
      { service },
    ])
      await client.call({ owner, clientConfig, review: {}, timeout: limits.timeout });
    expect(seen).toHaveLength(3);
    expect(proxy.requests).toEqual([`CONNECT hook.test:${port}`]);
  });
});

describe("a webhook's kubeconfig", () => {
  const env = [{ name: 'OUTPUT', value: '{"status": {"token": "from-plugin"}}' }];
  const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: '/usr/bin/printenv', args: ['OUTPUT'], env };
  const expected = { headers: { authorization: ['Bearer from-plugin'], 'impersonate-user': ['viewer'] } };

  it('is followed for reviews, audit events and admission', async () => {
    const { port, seen } = await servers.recording(['hook.test', '127.0.0.1']);
    const own = await servers.proxy();
    const cluster = {
      server: `https://tunnel.test:${port}/review`,
      'tls-server-name': 'hook.test',
      'proxy-url': own.url,
    };
    const path = servers.kubeconfig(cluster, { exec, as: 'viewer' });
    const access = readKubeconfigServer(path, (file) => readFileSync(file));
    const credentials = readKubeconfigUsers(path, (file) => readFileSync(file)).users.test;

    await httpExchange(timers)({ url: access.server, body: '{}', access, ...limits });
    await servers.using(new AuditHttpPost(access)).send(Buffer.from('{}'), new AbortController().signal);
    await webhookClient().call({
      owner,
      clientConfig: { url: `https://127.0.0.1:${port}` },
      credentials,
      review: {},
      ...limits,
    });

    expect(seen).toMatchObject([expected, expected, expected]);
    expect([own.requests, proxy.requests]).toEqual([Array(2).fill(`CONNECT tunnel.test:${port}`), []]);
  });

  it('with an auth-provider is refused', () => {
    const path = servers.kubeconfig({ server: 'https://hook.test' }, { 'auth-provider': { name: 'oidc' } });
    for (const read of [readKubeconfigServer, readKubeconfigUsers])
      expect(() => read(path, (file) => readFileSync(file))).toThrow('auth-provider is not supported');
  });
});
