import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import { diagnoseCluster, webhookProblems } from '@orrery/diagnosis';
import { fetchRequestLogs } from '@orrery/history';
import { startCluster, type TestCluster } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { WebhookServer } from '../support/webhook-server.ts';

let cluster: TestCluster;
let server: WebhookServer;

beforeAll(async () => {
  [cluster, server] = await Promise.all([startCluster({ nodes: 0, recorder: true }), WebhookServer.start()]);
});
afterAll(() => Promise.all([cluster.close(), server.stop()]));

const write = () =>
  cluster.api.create(ConfigMap, { metadata: { namespace: 'default', generateName: 'guarded-' } }).then(
    () => 'created',
    (error: Error) => error.message,
  );

const register = (path: string) =>
  cluster.apply({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'guard' },
    webhooks: [
      {
        name: 'maps.example.org',
        clientConfig: server.clientConfig(path),
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'default' } },
        rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
      },
    ],
  });

async function recorded(): Promise<string[]> {
  const diagnosed = await diagnoseCluster({ history: await cluster.recording() });
  return (await diagnosed.problems()).map(({ diagnosis }) => diagnosis.sentence);
}

it('names a webhook with a URL while its calls fail, and not after a response or a change', async () => {
  const { bus, subjects } = await cluster.connect('reader');
  const listed = () =>
    webhookProblems({
      api: cluster.api,
      nowMs: cluster.time.now(),
      requestLogs: () => fetchRequestLogs(bus, subjects),
    });
  const sentence = expect.stringMatching(
    /guard blocks writes of configmaps: .*maps.example.org failed .*HTTP status 500.*kubectl delete/,
  );
  const fail = async () => {
    server.on('/maps', () => ({ statusCode: 500, text: 'out of order' }));
    await eventually('the call fails', async () => (await write()).includes('failed calling webhook'));
  };
  await register('/maps');
  await fail();
  expect(await recorded()).toEqual([sentence]);
  expect(await listed()).toMatchObject([{ reason: 'WebhookBlocksWrites', sentence }]);

  server.on('/maps', () => ({ allowed: false }));
  expect(await write()).toContain('denied the request');
  expect(await recorded()).toEqual([]);
  expect(await listed()).toEqual([]);

  await fail();
  expect(await recorded()).toEqual([sentence]);
  await register('/elsewhere');
  expect(await recorded()).toEqual([]);
  expect(await listed()).toEqual([]);
});

it('names a webhook whose Service does not exist at once, since it blocks writes at once', async () => {
  await cluster.apply({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'left-behind' },
    webhooks: [
      {
        name: 'gone.example.org',
        clientConfig: { service: { namespace: 'default', name: 'gone' } },
        rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['secrets'] }],
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
      },
    ],
  });
  const problems = await webhookProblems({ api: cluster.api, nowMs: cluster.time.now(), requestLogs: async () => [] });
  expect(problems).toMatchObject([{ reason: 'WebhookBlocksWrites', sentence: expect.stringContaining('left-behind') }]);
});
