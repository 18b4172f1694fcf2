import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { type ReadObject, TestNamespace } from '../../support/test-namespace.ts';
import { refusal } from '../extensions/refusal.ts';
import { SampleWebhook } from './sample-webhook.ts';
import {
  configurations,
  denyConfigMaps,
  mutableConfigMap,
  mutateConfigMaps,
  type Sort,
  unwantedConfigMap,
  webhook,
} from './webhook-configuration.ts';

describe('webhook configurations', () => {
  let cluster: TestCluster;
  let sample: SampleWebhook;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'], time: 'real' });
    sample = await SampleWebhook.start(cluster);
  });
  afterAll(async () => {
    await cluster.close();
    await sample.stop();
  });

  const scoped = (name: string) =>
    TestNamespace.create(cluster, name, { serviceAccount: false, labels: { [name]: 'true' } });

  /** Whether the webhooks look at a config map that is created in the namespace. */
  const isJudged: Readonly<Record<Sort, (namespace: TestNamespace) => Promise<boolean>>> = {
    validating: async (namespace) => {
      const { status, body } = await namespace.request('POST', 'configmaps', unwantedConfigMap('judged'));
      if (status === 201) await namespace.delete('configmaps/judged');
      else expect(body.message).toContain('denied');
      return status !== 201;
    },
    mutating: async (namespace) => {
      const { data } = await namespace.create('configmaps', mutableConfigMap('judged'));
      await namespace.delete('configmaps/judged');
      return data.packed === 'yes';
    },
  };
  const judge = (sort: Sort, scope: string): object =>
    sort === 'validating' ? denyConfigMaps(sample, scope) : mutateConfigMaps(sample, scope, 1);

  it('are discoverable at /apis, at their group and at its v1', async () => {
    const group = 'admissionregistration.k8s.io';
    const v1 = expect.objectContaining({ groupVersion: `${group}/v1`, version: 'v1' });
    const hasV1 = expect.objectContaining({ name: group, versions: expect.arrayContaining([v1]) });
    expect((await cluster.raw.get('/apis')).body.groups).toContainEqual(hasV1);
    expect((await cluster.raw.get(`/apis/${group}`)).body).toEqual(hasV1);
    const { body } = await cluster.raw.get(`/apis/${group}/v1`);
    expect(body.groupVersion).toBe(`${group}/v1`);
    const names = body.resources.map(({ name }: ReadObject) => name);
    expect(names).toEqual(expect.arrayContaining(['mutatingwebhookconfigurations', 'validatingwebhookconfigurations']));
  });

  async function exerciseChanges(sort: Sort): Promise<void> {
    const scope = `changed-${sort}`;
    const namespace = await scoped(scope);
    const requests = configurations(cluster, sort);
    await requests.create({ metadata: { name: scope }, webhooks: [judge(sort, scope)] });
    expect(await isJudged[sort](namespace)).toBe(true);
    await requests.update(scope, ({ webhooks }) => {
      webhooks[0].rules[0].operations = ['UPDATE'];
    });
    expect(await isJudged[sort](namespace)).toBe(false);
    const patch = [{ op: 'replace', path: '/webhooks/0/rules/0/operations', value: ['CREATE'] }];
    const contentType = 'application/json-patch+json';
    const patched = await cluster.raw.request('PATCH', `${requests.path}/${scope}`, patch, { contentType });
    expect(patched.status).toBe(200);
    expect(await isJudged[sort](namespace)).toBe(true);
  }

  it('stop and resume denying as soon as the operations of a rule change', () => exerciseChanges('validating'));

  it('stop and resume mutating as soon as the operations of a rule change', () => exerciseChanges('mutating'));

  async function exerciseList(sort: Sort): Promise<void> {
    const scope = `listed-${sort}`;
    const namespace = await scoped(scope);
    const requests = configurations(cluster, sort);
    const labels = { bundle: scope };
    for (let number = 0; number < 4; number++) {
      const metadata = { name: `${scope}-${number}`, labels };
      await requests.create({ metadata, webhooks: [judge(sort, scope)] });
    }
    const selector = `labelSelector=bundle%3D${scope}`;
    expect((await requests.list(selector)).items).toHaveLength(4);
    expect(await isJudged[sort](namespace)).toBe(true);
    await requests.deleteCollection(selector);
    expect((await requests.list(selector)).items).toHaveLength(0);
    expect(await isJudged[sort](namespace)).toBe(false);
  }

  it('deny nothing once they are deleted by label', () => exerciseList('validating'));

  it('mutate nothing once they are deleted by label', () => exerciseList('mutating'));

  const condition = (number: number, namespace: string) => ({
    name: `tenant-${number}`,
    expression: `object.metadata.namespace == '${namespace}'`,
  });

  async function exerciseConditions(sort: Sort): Promise<void> {
    const name = `conditional-${sort}`;
    const requests = configurations(cluster, sort);
    const conditionsOf = async () => (await requests.get(name)).webhooks[0].matchConditions;
    const matchConditions = [condition(1, 'north')];
    await requests.create({ metadata: { name }, webhooks: [{ ...judge(sort, name), matchConditions }] });
    expect(await conditionsOf()).toEqual(matchConditions);
    const more = [...matchConditions, condition(2, 'south')];
    await requests.update(name, ({ webhooks }) => {
      webhooks[0].matchConditions = more;
    });
    expect(await conditionsOf()).toEqual(more);
  }

  it('store an appended matchCondition of a validating webhook', () => exerciseConditions('validating'));

  it('store an appended matchCondition of a mutating webhook', () => exerciseConditions('mutating'));

  async function exerciseInvalidCondition(sort: Sort): Promise<void> {
    const name = `invalid-${sort}`;
    const matchConditions = [{ name: 'unfinished', expression: 'object.metadata.name == (' }];
    const webhooks = [{ ...judge(sort, name), matchConditions }];
    const { message } = await refusal(
      configurations(cluster, sort).answer('POST', '', { metadata: { name }, webhooks }),
    );
    expect(message).toContain('compilation failed');
  }

  it('report the CEL compile error of a validating webhook', () => exerciseInvalidCondition('validating'));

  it('report the CEL compile error of a mutating webhook', () => exerciseInvalidCondition('mutating'));

  it('bypass webhooks, so that none can lock an administrator out', async () => {
    const scope = 'blocking';
    const aboutConfigurations = (name: string, path: string, operation: string) =>
      webhook(
        sample,
        {
          name,
          operations: [operation],
          group: 'admissionregistration.k8s.io',
          versions: ['*'],
          resources: ['validatingwebhookconfigurations', 'mutatingwebhookconfigurations'],
          path,
          scope,
        },
        { failurePolicy: 'Fail' },
      );
    const deny = aboutConfigurations('lock.review.test', '/veto', 'DELETE');
    const label = aboutConfigurations('stamp.review.test', '/stamp', 'CREATE');
    await configurations(cluster, 'validating').create({ metadata: { name: scope }, webhooks: [deny] });
    await configurations(cluster, 'mutating').create({ metadata: { name: scope }, webhooks: [label] });

    for (const sort of ['validating', 'mutating'] as const) {
      const idle = webhook(
        sample,
        { name: `${sort}.review.test`, operations: ['CREATE'], resources: ['unicorns'], path: '', scope },
        { clientConfig: sample.failingClientConfig(''), failurePolicy: 'Ignore' },
      );
      const requests = configurations(cluster, sort);
      const created = await requests.create({ metadata: { name: 'idle' }, webhooks: [idle] });
      expect(created.metadata.labels).toBeUndefined();
      await requests.delete('idle');
    }
  });
});
