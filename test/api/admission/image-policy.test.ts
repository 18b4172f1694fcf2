import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { type WebhookAnswer, WebhookServer } from '../../support/webhook-server.ts';

const pods = '/api/v1/namespaces/default/pods';

let backend: WebhookServer;
let cluster: TestCluster;
beforeAll(async () => {
  backend = await WebhookServer.start();
  cluster = await clusterWith('/review');
});
afterAll(async () => {
  await cluster.close();
  await backend.stop();
});
afterEach(() => {
  backend.received.length = 0;
});

/** A cluster whose images are reviewed at `path` of the backend. */
function clusterWith(path: string, defaultAllow = false): Promise<TestCluster> {
  const { caBundle } = backend.clientConfig(path);
  const certificateAuthority = Buffer.from(caBundle, 'base64').toString('utf8');
  const server = `https://127.0.0.1:${backend.port}${path}`;
  const times = { allowTtl: 60_000, denyTtl: 0, retryBackoff: 0 };
  return startCluster({
    nodes: 0,
    services: ['storage', 'apiserver', 'controller-manager'],
    time: 'real',
    settings: {
      apiserver: {
        admission: {
          enable: ['ImagePolicyWebhook'],
          configuration: { ImagePolicyWebhook: { backend: { server, certificateAuthority }, ...times, defaultAllow } },
        },
      },
    },
  });
}

const answer = (status: object): WebhookAnswer => ({
  statusCode: 200,
  text: JSON.stringify({ apiVersion: 'imagepolicy.k8s.io/v1alpha1', kind: 'ImageReview', status }),
  contentType: 'application/json',
});
const create = (name: string, image: string, of: TestCluster = cluster) =>
  of.raw.post(pods, {
    metadata: { name, annotations: { 'mycluster.image-policy.k8s.io/ticket': '1', other: 'x' } },
    spec: { containers: [{ name: 'c', image }] },
  });

it('asks about the images of a pod, once for all pods that are alike', async () => {
  backend.on('/review', () => answer({ allowed: true }));
  expect([(await create('a', 'good')).status, (await create('b', 'good')).status]).toEqual([201, 201]);
  expect(backend.received.map(({ url, review }) => [url, review])).toEqual([
    [
      '/review?timeout=30s',
      expect.objectContaining({
        kind: 'ImageReview',
        apiVersion: 'imagepolicy.k8s.io/v1alpha1',
        spec: {
          containers: [{ image: 'good' }],
          annotations: { 'mycluster.image-policy.k8s.io/ticket': '1' },
          namespace: 'default',
        },
      }),
    ],
  ]);
});

it('refuses what the backend refuses', async () => {
  backend.on('/review', () => answer({ allowed: false, reason: 'too old' }));
  expect((await create('c', 'bad')).body.message).toBe(
    'pods "c" is forbidden: image policy webhook backend denied one or more images: too old',
  );
  backend.on('/review', () => answer({ allowed: false }));
  expect((await create('c', 'bad')).body.message).toBe(
    'pods "c" is forbidden: one or more images rejected by webhook backend',
  );
});

it('asks again where the backend may recover', async () => {
  const answers = [{ statusCode: 500, text: '' }, answer({ allowed: true })];
  backend.on('/review', () => answers.shift() ?? answer({ allowed: false }));
  expect((await create('d', 'slow')).status).toBe(201);
});

it('lets pods wait for a backend that says nothing, unless it is told otherwise', async () => {
  backend.on('/review', () => ({ statusCode: 404, text: '' }));
  expect((await create('e', 'unknown')).body.message).toBe(
    'pods "e" is forbidden: the server could not find the requested resource',
  );
  const open = await clusterWith('/none', true);
  try {
    const { status, body } = await create('e', 'unknown', open);
    expect([status, body.metadata.annotations['alpha.image-policy.k8s.io/failed-open']]).toEqual([201, 'true']);
  } finally {
    await open.close();
  }
});
