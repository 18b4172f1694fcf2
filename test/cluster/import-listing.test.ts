import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { type ApiObject, ConfigMap, expired } from '@orrery/api/objects';
import { HttpApiClient } from '@orrery/client';
import { type ListedCluster, listCluster } from '@orrery/control/import';
import { SystemTimers } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';

const schema = 'schema: {openAPIV3Schema: {type: object}}';
const manifests = `
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: lamps.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: lamps, kind: Lamp}
  conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: shop, name: gone}}}}
  versions: [{name: v1, served: true, storage: true, ${schema}}, {name: v2, served: true, storage: false, ${schema}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: owner, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: User, name: owner}]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: other}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /data}, claimRef: {namespace: default, name: data}}
`;

let cluster: TestCluster;
let api: HttpApiClient;
/** How the proxy before the API server behaves. `intercept` returns something if it has responded. */
let proxy: { user?: string; accept?: string; intercept?: (url: string, response: ServerResponse) => unknown };
const server = createServer((request, response) => void forward(request, response));

async function forward({ url = '', headers }: IncomingMessage, response: ServerResponse): Promise<void> {
  if (proxy.intercept?.(url, response)) return;
  const path = url.replace(/(secrets\?limit=)500/, '$12');
  const { status, text } = await cluster.raw.get(path, { accept: proxy.accept ?? headers.accept, user: proxy.user });
  response.writeHead(status, { 'content-encoding': headers['accept-encoding'] }).end(gzipSync(text));
}

beforeAll(async () => {
  cluster = await startCluster({ services: ['storage', 'apiserver'], nodes: 0, time: 'real' });
  await cluster.apply(manifests);
  await cluster.raw.post('/apis/example.com/v1/namespaces/shop/lamps', {
    apiVersion: 'example.com/v1',
    kind: 'Lamp',
    metadata: { name: 'desk' },
  });
  for (const [namespace, name] of [
    ['default', 'a'],
    ['shop', 'b'],
    ['shop', 'c'],
  ])
    await cluster.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name } });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const access = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, compression: true };
  api = new HttpApiClient(access, new SystemTimers(), { attemptsMax: 2 });
});
beforeEach(() => {
  proxy = {};
});
afterAll(async () => {
  api.close();
  server.close();
  await cluster.close();
});

const objectsOf = ({ sources }: ListedCluster, kind: string) =>
  sources.flatMap(({ object }) => (object.kind === kind ? (object as ApiObject) : []));
const namesOf = (listed: ListedCluster, kind: string) => objectsOf(listed, kind).map(({ metadata }) => metadata.name);

it('reads all namespaces and pages, and the storage version where a conversion webhook is down', async () => {
  const listed = await listCluster(api, { contextNamespace: 'shop' });
  expect(listed).toMatchObject({
    version: expect.stringMatching(/^v1\.38\./),
    namespace: undefined,
    skipped: new Map(),
  });
  expect(namesOf(listed, 'Secret')).toEqual(['a', 'b', 'c']);
  expect(objectsOf(listed, 'Lamp')).toMatchObject([{ apiVersion: 'example.com/v1' }]);
});

it('lists again after an expired continue token, and skips what fails', async () => {
  proxy.intercept = (url, response) =>
    (url.includes('continue=') && response.writeHead(410).end(JSON.stringify(expired('too old').status))) ||
    (url.includes('/limitranges') && response.destroy()) ||
    (url.includes('/cronjobs') && response.writeHead(404).end('removed\n'));
  const listed = await listCluster(api);
  expect(namesOf(listed, 'Secret')).toEqual(['a', 'b', 'c']);
  expect(Object.fromEntries(listed.skipped)).toEqual({
    limitranges: expect.stringContaining('no answer'),
    'cronjobs.batch': 'removed',
  });
  expect(listed.listed).not.toContainEqual({ kind: 'CronJob' });
});

it.each([401, 502])('fails when every further request gets %d', async (code) => {
  let isDown = false;
  proxy.intercept = (url, response) => {
    isDown ||= url.includes('/secrets');
    return isDown && response.writeHead(code).end();
  };
  await expect(listCluster(api)).rejects.toMatchObject({ status: { code } });
});

it('retries lists and watches after a Retry-After header', async () => {
  let requests = 0;
  proxy.intercept = (_, response) => ++requests && response.writeHead(500, { 'retry-after': '1' }).end('busy');
  const watch = api.watch(ConfigMap, { resourceVersion: '1', signal: new AbortController().signal });
  const rejected = { reason: { status: { details: { retryAfterSeconds: 1 } } } };
  expect(await Promise.allSettled([api.list(ConfigMap), watch])).toMatchObject([rejected, rejected]);
  expect(requests).toBe(4);
});

it('discovers the same resources without aggregated discovery', async () => {
  const { resources } = await api.discover();
  proxy = {
    accept: 'application/json',
    intercept: (url, response) => url === '/apis/batch/v1' && response.writeHead(503).end(),
  };
  expect(await api.discover()).toEqual({
    resources: resources.filter(({ group }) => group !== 'batch'),
    stale: ['batch/v1'],
  });
});

it("reads one namespace, without the others' volumes", async () => {
  const listed = await listCluster(api, { namespace: 'shop' });
  expect(['Namespace', 'Secret', 'PersistentVolume'].map((kind) => namesOf(listed, kind))).toEqual([
    ['shop'],
    ['b', 'c'],
    [],
  ]);
  await expect(listCluster(api, { namespace: 'shoe' })).rejects.toThrow('the cluster has no namespace "shoe"');
});

it("reads the context's namespace for a user who has no other", async () => {
  proxy.user = 'owner';
  const listed = await listCluster(api, { contextNamespace: 'shop' });
  expect([namesOf(listed, 'Secret'), listed.skipped.get('nodes')]).toEqual([['b', 'c'], 'forbidden']);
  expect(listed.listed).toContainEqual({ kind: 'Pod', namespace: 'shop' });
});
