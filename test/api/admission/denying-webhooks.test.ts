import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { type ReadObject, strategicMergePatch, TestNamespace } from '../../support/test-namespace.ts';
import { refusal } from '../extensions/refusal.ts';
import { allowAll, definitionOf, TestDefinition } from '../extensions/test-definition.ts';
import { SampleWebhook } from './sample-webhook.ts';
import { configurations, denyConfigMaps, unwantedConfigMap, webhook } from './webhook-configuration.ts';

describe('webhooks that deny', () => {
  let https: HttpsCluster;
  let cluster: TestCluster;
  let sample: SampleWebhook;
  beforeAll(async () => {
    https = await HttpsCluster.start({
      services: ['storage', 'apiserver', 'controller-manager', 'scheduler', 'container-runtime', 'kubelet'],
    });
    cluster = https.cluster;
    sample = await SampleWebhook.start(cluster);
  });
  afterAll(async () => {
    await https.stop();
    await sample.stop();
  });

  const register = (name: string, ...webhooks: object[]) =>
    configurations(cluster, 'validating').create({ metadata: { name }, webhooks });
  const scoped = (name: string, options: { labels?: object; serviceAccount?: boolean } = {}) =>
    TestNamespace.create(cluster, name, { serviceAccount: false, labels: { [name]: 'true' }, ...options });
  const pod = (name: string, container: string, labels: object = {}): ReadObject => ({
    metadata: { name, labels },
    spec: { containers: [{ name: container, image: 'registry.test/app:1' }] },
  });

  it('block POST, PUT and PATCH with their own message, unless the namespace is exempt or their failure is ignored', async () => {
    const scope = 'guarded';
    const namespace = await scoped(scope, { serviceAccount: true });
    const denyPods = webhook(
      sample,
      {
        name: 'pods.review.test',
        operations: ['CREATE'],
        resources: ['pods'],
        path: '/review/pod',
        scope,
      },
      { timeoutSeconds: 1 },
    );
    const failOpen = webhook(
      sample,
      {
        name: 'optional.review.test',
        operations: ['CREATE'],
        resources: ['configmaps'],
        path: '/review/config',
        scope,
      },
      { clientConfig: sample.failingClientConfig('/review/config'), failurePolicy: 'Ignore' },
    );
    await register(scope, denyPods, denyConfigMaps(sample, scope), failOpen);

    const unwantedPod = pod('rig', 'miner', { review: 'failed' });
    const { message } = await refusal(namespace.request('POST', 'pods', unwantedPod));
    expect(message).toContain('mining is banned here');
    expect(message).toContain('this pod failed its review');
    const hanging = pod('undecided', 'app', { review: 'pending' });
    const timedOut = await refusal(namespace.request('POST', 'pods', hanging));
    expect(timedOut.message).toMatch(/webhook.*deadline/);
    expect((await refusal(namespace.request('GET', 'pods/undecided'))).reason).toBe('NotFound');

    const reason = 'this ConfigMap failed its review';
    const unwanted = unwantedConfigMap('draft');
    expect((await refusal(namespace.request('POST', 'configmaps', unwanted))).message).toContain(reason);
    const admitted = { metadata: { name: 'prices' }, data: { currency: 'EUR' } };
    const created = await namespace.create('configmaps', admitted);
    const data = { ...created.data, review: 'failed' };
    const path = 'configmaps/prices';
    expect((await refusal(namespace.request('PUT', path, { ...created, data }))).message).toContain(reason);
    const patched = namespace.request('PATCH', path, { data }, strategicMergePatch);
    expect((await refusal(patched)).message).toContain(reason);

    const exempted = await scoped('sandbox', { labels: { unreviewed: 'yes', [scope]: 'true' } });
    await exempted.create('configmaps', unwanted);
  });

  it('receive the options of a CONNECT, and kubectl attach prints their denial [needs kubectl]', async () => {
    const scope = 'consoles';
    const namespace = await scoped(scope, { serviceAccount: true });
    await register(
      scope,
      webhook(sample, {
        name: 'consoles.review.test',
        operations: ['CONNECT'],
        resources: ['pods/attach'],
        path: '/review/console',
        scope,
      }),
    );
    await namespace.create('pods', pod('vault', 'console'));
    const key = { namespace: namespace.name, name: 'vault' };
    await cluster.waitFor(Pod, key, (one) => one?.status?.phase === 'Running');
    const attach = ['attach', `--namespace=${namespace.name}`, 'vault', '-i', '-c=console'];
    const { exitCode, stderr } = await https.kubectl(attach);
    expect(exitCode).not.toBe(0);
    expect(stderr).toContain('the vault accepts no input');
  });

  it('judge a custom resource by the new object on writes, and by the old one on DELETE', async () => {
    const scope = 'billing';
    await scoped(scope);
    const versions = [{ name: 'v1', served: true, storage: true, schema: allowAll }];
    const name = 'invoice';
    const definition = await TestDefinition.create(cluster, {
      name,
      group: 'shop.test',
      scope: 'Namespaced',
      versions,
    });
    await register(
      scope,
      webhook(sample, {
        name: 'invoices.review.test',
        operations: ['CREATE', 'UPDATE', 'DELETE'],
        group: 'shop.test',
        resources: [`${name}s`],
        path: '/review/invoice',
        scope,
      }),
    );
    const requests = definition.requests('v1', scope);
    const withData = (object: string, value: string) => definition.object(object, { data: { review: value } });

    const unwanted = withData('march', 'failed');
    const reason = 'this invoice failed its review';
    expect((await refusal(requests.answer('POST', '', unwanted))).message).toContain(reason);

    const created = await requests.create(withData('april', 'hold'));
    const updated = { ...created, data: { review: 'failed' } };
    expect((await refusal(requests.answer('PUT', 'april', updated))).message).toContain(reason);
    expect((await refusal(requests.answer('DELETE', 'april'))).message).toContain('this invoice is on legal hold');
    await requests.update('april', (object) => {
      object.data.review = 'passed';
    });
    await requests.delete('april');
    await definition.delete();
  });

  it('cause an InternalError when their certificate is untrusted and failurePolicy is Fail', async () => {
    const scope = 'untrusted';
    const wanted = { operations: ['CREATE'], resources: ['configmaps'], path: '/review/config', scope };
    const matchExpressions = [{ key: 'audited', operator: 'In', values: ['yes'] }];
    const failClosed = webhook(
      sample,
      { name: 'mandatory.review.test', ...wanted },
      {
        clientConfig: sample.failingClientConfig('/review/config'),
        failurePolicy: 'Fail',
        namespaceSelector: { matchLabels: { [scope]: 'true' }, matchExpressions },
      },
    );
    await register(scope, failClosed);
    const namespace = await scoped(scope, { labels: { audited: 'yes', [scope]: 'true' } });
    const refused = await refusal(namespace.request('POST', 'configmaps', { metadata: { name: 'prices' } }));
    expect(refused.reason).toBe('InternalError');
  });

  it('apply to a CRD that their objectSelector matches', async () => {
    const scope = 'schemas';
    await register(
      scope,
      webhook(
        sample,
        {
          name: 'schemas.review.test',
          operations: ['CREATE'],
          group: 'apiextensions.k8s.io',
          versions: ['*'],
          resources: ['customresourcedefinitions'],
          path: '/review/schema',
          scope,
        },
        { namespaceSelector: {}, objectSelector: { matchLabels: { [scope]: 'true' } } },
      ),
    );
    const definition = definitionOf({
      name: 'invoice',
      group: 'shop.test',
      scope: 'Namespaced',
      labels: { [scope]: 'true', review: 'failed' },
      versions: [{ name: 'v1', served: true, storage: true, schema: allowAll }],
    });
    const created = cluster.raw.post('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
    expect((await refusal(created)).message).toContain('this CRD failed its review');
  });

  it('fail a request by being slow only beyond timeoutSeconds, and only with failurePolicy Fail', async () => {
    const scope = 'sluggish';
    const namespace = await scoped(scope);
    const slow = (more: object) =>
      webhook(
        sample,
        {
          name: 'slow.review.test',
          operations: ['CREATE'],
          resources: ['configmaps'],
          path: '/slow',
          scope,
        },
        more,
      );
    const configMap = { metadata: { name: 'prices' } };
    const succeedsWith = async (more: object) => {
      await register(scope, slow(more));
      await namespace.create('configmaps', configMap);
      await namespace.delete('configmaps/prices');
      await configurations(cluster, 'validating').delete(scope);
    };

    await register(scope, slow({ failurePolicy: 'Fail', timeoutSeconds: 1 }));
    const { message } = await refusal(namespace.request('POST', 'configmaps', configMap));
    expect(message).toMatch(/\/slow\?timeout=1s.*(context deadline exceeded|timeout)/);
    await configurations(cluster, 'validating').delete(scope);
    await succeedsWith({ failurePolicy: 'Ignore', timeoutSeconds: 1 });
    await succeedsWith({ failurePolicy: 'Fail', timeoutSeconds: 10 });
    await succeedsWith({ failurePolicy: 'Fail' });
  });
});
