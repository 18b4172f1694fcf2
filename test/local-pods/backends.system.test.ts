import { once } from 'node:events';
import { request } from 'node:https';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { APIService, ConfigMap, Deployment, Pod } from '@orrery/api/objects';
import { CertificateAuthority } from '@orrery/certificates';
import { freePort, type TestCluster } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { runModes, scriptPod, startLocalCluster } from './local-cluster.ts';

const key = (name: string) => ({ namespace: 'default', name });
const patiently = { timeout: '60s' };

/** Webhooks and an extension API server on one port, and plain HTTP on another. */
const server = `
  const { tls: options, secure, plain } = JSON.parse(process.env.SETTINGS);
  const respond = ({ uid, objects, desiredAPIVersion: apiVersion }) => objects
    ? { uid, result: { status: 'Success' }, convertedObjects: objects.map((one) => ({ ...one, apiVersion, converted: true })) }
    : { uid, allowed: false, status: { message: 'not today' } };
  async function handle(request, response) {
    const review = JSON.parse(Buffer.concat(await request.toArray()).toString() || 'null');
    const resources = [{ name: 'moons', singularName: 'moon', kind: 'Moon', namespaced: false, verbs: ['list'] }];
    const user = request.socket.authorized && request.headers['x-remote-user'];
    response.writeHead(/^.(apis$|openapi)/.test(request.url) ? 404 : 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(review ? { ...review, response: respond(review.request) } : { resources, user, url: request.url }));
  }
  const upgrade = (_, socket) => {
    socket.write('HTTP/1.1 101 Switching Protocols\\r\\nConnection: Upgrade\\r\\nUpgrade: echo\\r\\n\\r\\n');
    socket.on('error', () => {}).pipe(socket);
  };
  https.createServer({ ...options, requestCert: true, rejectUnauthorized: false }, handle).on('upgrade', upgrade).listen(secure);
  http.createServer(handle).on('upgrade', upgrade).listen(plain);`;

const modes = runModes('[needs unshare, nsenter, ip, mount, hostname]');

describe.each(modes)('the API server and local pods %s [1 of modes]', (_, runMode) => {
  let cluster: TestCluster;
  let caBundle: string;
  let [secure, plain] = [0, 0];

  beforeAll(async () => {
    cluster = await startLocalCluster({ runMode, simulatedBackends: 'healthy' });
    [secure, plain] = [await freePort(), await freePort()];
    const authority = await CertificateAuthority.create('backends');
    const pair = await authority.issue({ commonName: 'backend', names: ['backend.default.svc'] });
    caBundle = Buffer.from(authority.keyPair.certificate).toString('base64');
    const tls = { cert: pair.certificate, key: pair.key, ca: cluster.certificates.frontProxyAuthority.certificate };
    const env = [{ name: 'SETTINGS', value: JSON.stringify({ tls, secure, plain }) }];
    await cluster.api.create(
      Pod,
      scriptPod('backend', server, { env, readinessProbe: { tcpSocket: { port: plain }, periodSeconds: 1 } }),
    );
    await register('backend');
    await availability('backend', 'Passed');
  });

  afterAll(() => cluster.close());

  /** A Service for the pods with `app: NAME`, an APIService on it, and a webhook for the ConfigMaps with that label. */
  function register(name: string) {
    return cluster.apply(`
apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec: { selector: { app: ${name} }, ports: [{ port: 443, targetPort: ${secure} }] }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: ${name} }
webhooks:
  - name: ${name}.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    objectSelector: { matchLabels: { app: ${name} } }
    rules: [{ apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [configmaps] }]
    clientConfig: { caBundle: ${caBundle}, service: { namespace: default, name: ${name} } }
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: { name: v1.${name}.example.com }
spec:
  group: ${name}.example.com
  version: v1
  groupPriorityMinimum: 100
  versionPriority: 10
  caBundle: ${caBundle}
  service: { namespace: default, name: ${name} }
`);
  }

  const admit = (app: string) =>
    cluster.api.create(ConfigMap, { metadata: { namespace: 'default', generateName: 'sample-', labels: { app } } });

  const availability = (name: string, reason: string) =>
    cluster.waitFor(
      APIService,
      { namespace: '', name: `v1.${name}.example.com` },
      (found) => found?.status?.conditions?.[0]?.reason === reason,
      patiently,
    );

  async function echoed(path: string): Promise<string> {
    const { admin, authority } = cluster.certificates;
    const access = { ca: authority.certificate, cert: admin.certificate, key: admin.key, agent: false };
    const headers = { connection: 'Upgrade', upgrade: 'echo' };
    const [, socket] = await once(
      request(`https://127.0.0.1:${cluster.apiPort}${path}`, { ...access, headers }).end(),
      'upgrade',
    );
    socket.write('ping');
    return String(await once(socket, 'data').finally(() => socket.destroy()));
  }

  it('calls an admission webhook, also while the clock advances', async () => {
    const advancing = cluster.clock.advance('5m');
    await expect(admit('backend')).rejects.toThrow('denied the request: not today');
    await advancing;
    await expect(admit('backend')).rejects.toThrow('denied the request: not today');
  });

  it('calls a conversion webhook', async () => {
    const schema = 'schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }';
    await cluster.apply(`
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: comets.example.com }
spec:
  group: example.com
  scope: Cluster
  names: { plural: comets, kind: Comet }
  versions: [{ name: v1, served: true, storage: true, ${schema} }, { name: v2, served: true, storage: false, ${schema} }]
  conversion:
    strategy: Webhook
    webhook:
      conversionReviewVersions: [v1]
      clientConfig: { caBundle: ${caBundle}, service: { namespace: default, name: backend } }
---
{ apiVersion: example.com/v1, kind: Comet, metadata: { name: halley } }
`);

    expect((await cluster.raw.get('/apis/example.com/v2/comets/halley')).body).toMatchObject({ converted: true });
  });

  it('discovers and proxies an APIService, as the front proxy', async () => {
    const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
    await eventually('moons are discovered', async () =>
      JSON.stringify((await cluster.raw.get('/apis', { accept })).body).includes('moons'),
    );

    expect((await cluster.raw.get('/apis/backend.example.com/v1/moons')).body.user).toBe('system:admin');
    expect(await echoed('/apis/backend.example.com/v1/moons')).toBe('ping');
  });

  it('serves pods/proxy and services/proxy', async () => {
    const proxy = (target: string) => `/api/v1/namespaces/default/${target}/proxy/page`;
    for (const target of [`pods/backend:${plain}`, 'services/https:backend:443']) {
      expect((await cluster.raw.get(proxy(target))).body.url).toBe('/page');
      expect(await echoed(proxy(target))).toBe('ping');
    }
    expect((await cluster.raw.get(proxy(`pods/backend:${await freePort()}`))).body.message).toMatch(
      /connection refused$/,
    );
    expect((await cluster.raw.get(proxy(`pods/https:backend:${plain}`))).status).toBe(503);
  });

  it("verifies a webhook's certificate", async () => {
    await register('alias');
    await cluster.raw.request(
      'PATCH',
      '/api/v1/namespaces/default/services/alias',
      { spec: { selector: { app: 'backend' } } },
      { contentType: 'application/merge-patch+json' },
    );
    await availability('alias', 'Passed');

    await expect(admit('alias')).rejects.toThrow('tls: failed to verify certificate');
  });

  it('survives a webhook and an APIService that serve plain HTTP', async () => {
    await register('insecure');
    await cluster.raw.request(
      'PATCH',
      '/api/v1/namespaces/default/services/insecure',
      { spec: { selector: { app: 'backend' }, ports: [{ port: 443, targetPort: plain }] } },
      { contentType: 'application/merge-patch+json' },
    );
    await availability('insecure', 'FailedDiscoveryCheck');
    await expect(admit('insecure')).rejects.toThrow(/failed calling webhook.*Post "https:/);
  });

  it.each(['pod', 'workload'])('stops stubbing a Service once it has a %s with a mapped image', async (app) => {
    await register(app);
    await availability(app, 'SimulatedBackend');
    await admit(app);

    const pod = scriptPod(app, '', {}, { nodeSelector: { fits: 'nowhere' } });
    const template = { metadata: { labels: { app } }, spec: pod.spec };
    if (app === 'pod') await cluster.api.create(Pod, pod);
    else
      await cluster.api.create(Deployment, {
        metadata: key(app),
        spec: { replicas: 0, selector: { matchLabels: { app } }, template },
      });

    await availability(app, 'MissingEndpoints');
    await expect(admit(app)).rejects.toThrow(`no endpoints available for service "${app}"`);
  });
});
